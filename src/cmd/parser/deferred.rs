//! Builds a command's flags only when that command is called, which shortens startup.

use clap::{Command, CommandFactory, FromArgMatches};

/// A tool's tree of commands.
pub(crate) trait CommandTree: CommandFactory + FromArgMatches {
    /// Returns the root with its flags, and at least the name and description of each subcommand.
    fn outline() -> Command {
        Self::command()
    }

    /// Returns the full definition of a subcommand, or `None` if the outline is already complete.
    fn in_full(name: &str) -> Option<Command> {
        let _ = name;
        None
    }
}

/// Defines a `clap::Subcommand` enum whose commands can also be built one at a time. Each entry is
/// a one-line doc comment, then `"name" Variant(Args)`, then optional `clap::Command` calls.
macro_rules! commands {
    (
        $(#[$meta:meta])*
        $vis:vis enum $Enum:ident {
            $(
                #[doc = $about:literal]
                $name:literal $Variant:ident($Args:ty) $(.$setting:ident($value:expr))*;
            )*
        }
    ) => {
        $(#[$meta])*
        $vis enum $Enum {
            $(#[doc = $about] $Variant($Args),)*
        }

        impl $Enum {
            /// Returns every command without its flags.
            fn outlines() -> impl Iterator<Item = ::clap::Command> {
                [$(
                    ::clap::Command::new($name).about($about.trim_start())$(.$setting($value))*,
                )*].into_iter()
            }

            /// Returns one command with its flags and subcommands.
            fn in_full(name: &str) -> Option<::clap::Command> {
                match name {
                    $($name => {
                        // Apply the settings twice. A help heading must precede the flags, and
                        // `augment_args` can overwrite the description.
                        let command = ::clap::Command::new($name)$(.$setting($value))*;
                        let command = <$Args as ::clap::Args>::augment_args(command);
                        Some(command.about($about.trim_start())$(.$setting($value))*)
                    })*
                    _ => None,
                }
            }
        }

        impl ::clap::Subcommand for $Enum {
            fn augment_subcommands(command: ::clap::Command) -> ::clap::Command {
                command.subcommands([$($name),*].into_iter().filter_map(Self::in_full))
            }

            fn augment_subcommands_for_update(command: ::clap::Command) -> ::clap::Command {
                Self::augment_subcommands(command)
            }

            fn has_subcommand(name: &str) -> bool {
                [$($name),*].contains(&name)
            }
        }

        impl ::clap::FromArgMatches for $Enum {
            fn from_arg_matches(found: &::clap::ArgMatches) -> Result<Self, ::clap::Error> {
                Self::from_arg_matches_mut(&mut found.clone())
            }

            fn from_arg_matches_mut(found: &mut ::clap::ArgMatches) -> Result<Self, ::clap::Error> {
                use ::clap::error::{Error, ErrorKind};
                let Some((name, mut found)) = found.remove_subcommand() else {
                    return Err(Error::raw(ErrorKind::MissingSubcommand, "a command is needed"));
                };
                match name.as_str() {
                    $($name => {
                        <$Args as ::clap::FromArgMatches>::from_arg_matches_mut(&mut found)
                            .map(Self::$Variant)
                    })*
                    _ => Err(Error::raw(ErrorKind::InvalidSubcommand, "no such command")),
                }
            }

            fn update_from_arg_matches(
                &mut self,
                found: &::clap::ArgMatches,
            ) -> Result<(), ::clap::Error> {
                *self = Self::from_arg_matches(found)?;
                Ok(())
            }
        }
    };
}
pub(in crate::cmd) use commands;
