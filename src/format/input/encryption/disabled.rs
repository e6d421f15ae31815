//! Replaces `cipher` in a build without the feature `encryption`. No key can be parsed.

use std::convert::Infallible;
use std::io::{self, Read, Write};
use std::marker::PhantomData;

pub(super) struct Recipient {
    pub(super) name: String,
}

impl Recipient {
    pub(super) fn parse(_: &str) -> Option<Self> {
        None
    }
}

pub(super) struct Identity {
    pub(super) recipient: String,
}

impl Identity {
    pub(super) fn parse(_: &str) -> Option<Self> {
        None
    }
}

pub(super) struct Writer<W>(Infallible, PhantomData<W>);

impl<W: Write> Writer<W> {
    pub(super) fn new(_: &[Recipient], _: W) -> io::Result<Self> {
        Err(io::ErrorKind::Unsupported.into())
    }

    pub(super) fn write(&mut self, _: &[u8]) -> io::Result<()> {
        match self.0 {}
    }

    pub(super) fn finish(self) -> io::Result<()> {
        match self.0 {}
    }
}

pub(super) fn decrypt<'a>(
    _: &[Identity],
    _: impl Read + 'a,
) -> io::Result<Option<Box<dyn Read + 'a>>> {
    Ok(None)
}

pub(crate) struct Passphrase(Infallible);

impl Passphrase {
    pub(crate) fn new(_: String) -> Self {
        unreachable!("a passphrase needs a recipient or an identity")
    }

    pub(crate) fn encrypt(&self, _: &[u8]) -> Vec<u8> {
        match self.0 {}
    }

    pub(crate) fn decrypt(&self, _: &[u8]) -> Option<Vec<u8>> {
        match self.0 {}
    }
}
