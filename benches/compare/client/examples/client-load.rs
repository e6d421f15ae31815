//! Makes calls with one client library, and prints its CPU time per call in microseconds.

use std::sync::Arc;
use std::time::Duration;

use etcdkit::client::Config;
use rustix::time::{ClockId, clock_gettime};
use tokio::runtime::Builder;
use tokio::task::JoinSet;

type Result<T> = std::result::Result<T, Box<dyn std::error::Error + Send + Sync>>;

const USAGE: &str = "usage: client-load etcdkit|etcd-client URL get|put THREADS CONCURRENCY CALLS";
const KEY: &str = "/benchmark/key";
const VALUE: &[u8] = &[b'v'; 256];
const WARM_UP_CALLS: usize = 200;

#[derive(Clone)]
enum Client {
    Etcdkit(etcdkit::client::Client),
    EtcdClient(Box<etcd_client::KvClient>),
}

impl Client {
    async fn connect(library: &str, url: &str) -> Result<Self> {
        Ok(match library {
            "etcdkit" => {
                let config = Config { endpoints: vec![url.to_owned()], ..Config::default() };
                Self::Etcdkit(etcdkit::client::Client::new(config)?)
            }
            "etcd-client" => Self::EtcdClient(Box::new(
                etcd_client::Client::connect([url], None).await?.kv_client(),
            )),
            _ => return Err(USAGE.into()),
        })
    }

    async fn call(&mut self, method: &str) -> Result<()> {
        match (self, method) {
            (Self::Etcdkit(client), "put") => drop(client.set(KEY, VALUE).await?),
            (Self::EtcdClient(client), "put") => drop(client.put(KEY, VALUE, None).await?),
            (Self::Etcdkit(client), "get") => {
                assert_eq!(client.get(KEY).await?.ok_or("no key")?.value, VALUE)
            }
            (Self::EtcdClient(client), "get") => {
                assert_eq!(client.get(KEY, None).await?.kvs()[0].value(), VALUE)
            }
            _ => return Err(USAGE.into()),
        }
        Ok(())
    }

    /// Returns the CPU time of the whole process per call.
    async fn measure(
        &self,
        method: Arc<str>,
        concurrency: usize,
        calls: usize,
    ) -> Result<Duration> {
        let per_task = calls.div_ceil(concurrency);
        let before = cpu_time()?;
        let mut tasks = JoinSet::<Result<()>>::new();
        for _ in 0..concurrency {
            let (mut client, method) = (self.clone(), method.clone());
            tasks.spawn(async move {
                for _ in 0..per_task {
                    client.call(&method).await?;
                }
                Ok(())
            });
        }
        tasks.join_all().await.into_iter().collect::<Result<()>>()?;
        Ok((cpu_time()? - before) / u32::try_from(per_task * concurrency)?)
    }
}

fn cpu_time() -> Result<Duration> {
    Ok(clock_gettime(ClockId::ProcessCPUTime).try_into()?)
}

fn main() -> Result<()> {
    let args: Vec<_> = std::env::args().skip(1).collect();
    let [library, url, method, threads, concurrency, calls] = &args[..] else {
        return Err(USAGE.into());
    };
    let runtime = match threads.parse()? {
        1 => Builder::new_current_thread().enable_all().build()?,
        threads => Builder::new_multi_thread().worker_threads(threads).enable_all().build()?,
    };
    runtime.block_on(async {
        let (method, concurrency) = (Arc::<str>::from(&**method), concurrency.parse()?);
        let mut client = Client::connect(library, url).await?;
        client.call("put").await?;
        client.measure(method.clone(), concurrency, WARM_UP_CALLS).await?;
        let time = client.measure(method, concurrency, calls.parse()?).await?;
        println!("{}", time.as_secs_f64() * 1e6);
        Ok(())
    })
}
