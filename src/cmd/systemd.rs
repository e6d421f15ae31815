//! Sends notifications to systemd, or to another supervisor that sets `NOTIFY_SOCKET`.

use std::io;
use std::os::unix::net::UnixDatagram;
use std::time::Duration;

use super::config::variable;

/// Sends a line such as `READY=1`. Without a supervisor, it does nothing.
pub(super) fn notify(line: &str) -> io::Result<()> {
    let Some(socket) = variable("NOTIFY_SOCKET") else { return Ok(()) };
    let message = format!("{line}\n");
    let sender = UnixDatagram::unbound()?;
    // Set a timeout, because a supervisor that has stopped reading must not block the service.
    sender.set_write_timeout(Some(Duration::from_secs(1)))?;
    #[cfg(target_os = "linux")]
    if let Some(name) = socket.as_encoded_bytes().strip_prefix(b"@") {
        use std::os::linux::net::SocketAddrExt as _;
        let address = std::os::unix::net::SocketAddr::from_abstract_name(name)?;
        return sender.send_to_addr(message.as_bytes(), &address).map(drop);
    }
    sender.send_to(message.as_bytes(), socket).map(drop)
}

/// Returns the watchdog's timeout, if the supervisor watches this process.
pub(super) fn watchdog_timeout() -> Option<Duration> {
    let number = |name| variable(name)?.to_str()?.parse::<u64>().ok();
    let is_own = number("WATCHDOG_PID").is_none_or(|pid| pid == u64::from(std::process::id()));
    number("WATCHDOG_USEC").filter(|micros| is_own && *micros > 0).map(Duration::from_micros)
}
