//! The properties that a row of the flag table can list. No code guesses them from a flag's name.

/// A fact about a flag, apart from its syntax and its support.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Property {
    /// The value is the path of a file.
    File,
    /// The value is the path of a directory.
    Directory,
    /// The value is the path or the URL of a backup.
    Backup,
    /// The value is a list of URLs, in which a Unix socket has a path.
    Sockets,
    /// The value is a list of streams and paths.
    LogTargets,
    /// The value has the paths of keys among its options.
    KeyOptions,
    /// The value is a size in bytes, and can have a unit.
    Bytes,
    /// The value is a size in MiB, and can have another unit.
    Megabytes,
    /// The value is free text that cannot hold a secret, apart from the login in a URL.
    Public,

    /// The flag is useless without a TLS listener. etcd's sample file sets the versions and the
    /// cipher suites beside plaintext URLs, so those lack this property.
    Tls,
    /// Setting the flag or its variable, even to an empty value, shows that the user expects TLS.
    ExpectsTls,
    /// The flag keeps clients out, in another way than [`Self::Tls`].
    Protection,

    /// The flag selects an instance, so the instance does not remember it.
    Selector,
    /// The flag gives the client address. It takes the place of the other flag that does.
    Address,
    /// A stop ends the flag. It describes one run, is unsafe to repeat, or can hold a password.
    OneRun,
    /// The flag has done its work once the server runs, so a repeated start need not have it.
    Bootstrap,
    /// The flag says which data a server has, so `ekd restart --forget` keeps it.
    Target,
    /// The flag says how to read the backup of `--from`.
    Unpacking,
    /// Every start reads this file. The config file and the seed have their own rules.
    Input,

    /// `ekd run` ignores the variable, because it may describe a production server.
    Location,
    /// `ekd run` ignores the variable with a warning. It describes another member's cluster, keys
    /// or log files, and would stop the server.
    Member,

    /// `-h` shows the flag for `ekd`, `ekd start` and `ekd run`.
    Development,
    /// `ekd -h` shows the flag.
    Common,
}
