//! tonic's protobuf codec, with smaller initial buffers.
//!
//! By default, each call allocates 8 KiB in each direction. Most messages are far smaller, and a
//! decoded key or value keeps its whole buffer alive.

use std::marker::PhantomData;

use prost::Message;
use tonic::codec::{BufferSettings, Codec};
use tonic_prost::ProstCodec;

const INITIAL_BYTES: usize = 512;
/// How much a stream encodes before it sends. This is tonic's default.
const BATCH_BYTES: usize = 32 << 10;

#[derive(Default)]
pub(super) struct SmallBufferCodec<T, U>(PhantomData<(T, U)>);

impl<T: Message + 'static, U: Message + Default + 'static> Codec for SmallBufferCodec<T, U> {
    type Encode = T;
    type Decode = U;
    type Encoder = <ProstCodec<T, U> as Codec>::Encoder;
    type Decoder = <ProstCodec<T, U> as Codec>::Decoder;

    fn encoder(&mut self) -> Self::Encoder {
        ProstCodec::<T, U>::raw_encoder(BufferSettings::new(INITIAL_BYTES, BATCH_BYTES))
    }

    fn decoder(&mut self) -> Self::Decoder {
        ProstCodec::<T, U>::raw_decoder(BufferSettings::new(INITIAL_BYTES, BATCH_BYTES))
    }
}
