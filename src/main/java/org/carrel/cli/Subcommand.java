package org.carrel.cli;

import java.util.function.Supplier;

/// Declares a command without creating it, so that only the requested command is loaded.
/// @param name the command's name, or two words for a subcommand of another package's command, as in `import pool-env`
/// @param position the position within the group in `carrel --help`, where lower numbers come first
/// @param factory creates an object that is annotated with `@Command`
public record Subcommand(String name, CommandGroup group, int position, Supplier<Object> factory) {
    /// Declares a command that `carrel --help` does not list.
    public static Subcommand unlisted(String name, Supplier<Object> factory) {
        return new Subcommand(name, CommandGroup.UNLISTED, 0, factory);
    }

    String firstWord() {
        return name.split(" ")[0];
    }
}
