package org.carrel.config;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/// The default locations of Carrel's files. For root, they are `/etc/carrel`, `/var/lib/carrel` and `/run/carrel`. For
/// other users, they follow the XDG Base Directory Specification 0.8, and `$HOME` takes precedence over the home
/// directory in the password file.
/// @param settings the directory that contains `carrel.yaml` and `users`
/// @param state the directory for data that must survive a restart
/// @param run the directory for sockets
public record DefaultPaths(Path settings, Path state, Path run) {
    public static DefaultPaths forCurrentUser() {
        return of(System.getenv(), System.getProperty("user.home", "/"), isRoot());
    }

    public static DefaultPaths of(Map<String, String> environment, String home, boolean root) {
        if (root) return new DefaultPaths(Path.of("/etc/carrel"), Path.of("/var/lib/carrel"), Path.of("/run/carrel"));
        Path state = xdg(environment, "XDG_STATE_HOME", home, ".local/state");
        // If the login session has no runtime directory, sockets are stored in the state directory.
        Path run = environment.getOrDefault("XDG_RUNTIME_DIR", "").startsWith("/")
                ? Path.of(environment.getOrDefault("XDG_RUNTIME_DIR", "")).resolve("carrel")
                : state.resolve("run");
        return new DefaultPaths(xdg(environment, "XDG_CONFIG_HOME", home, ".config"), state, run);
    }

    /// Returns the paths of a demo node, which are separate from those of a real installation. If root runs the
    /// demo, its files go under `/var/lib`. Sessions run as other system users, who could not access files under
    /// `/root`.
    /// @param node the name of the node, such as `n1`
    public DefaultPaths demo(String node) {
        Path own = state.resolve("demo").resolve(node);
        return new DefaultPaths(own, own, run.resolve("demo").resolve(node));
    }

    public Path settingsFile() {
        return settings.resolve("carrel.yaml");
    }

    private static Path xdg(Map<String, String> environment, String variable, String home, String fallback) {
        String given = environment.getOrDefault(variable, "");
        if (given.startsWith("/")) return Path.of(given).resolve("carrel");
        Path legacy = Path.of(home).resolve(fallback).resolve("carrel");
        String homeVariable = environment.getOrDefault("HOME", "");
        if (!homeVariable.startsWith("/")) return legacy;
        Path preferred = Path.of(homeVariable).resolve(fallback).resolve("carrel");
        // COMPAT(cd1a2a9): Older versions used only the home directory in the password file, so keep using the files
        // that they stored there.
        return !Files.exists(preferred) && Files.exists(legacy) ? legacy : preferred;
    }

    public static boolean isRoot() {
        try {
            return Files.getAttribute(Path.of("/proc/self"), "unix:uid") instanceof Integer uid && uid == 0;
        } catch (IOException | UnsupportedOperationException unknown) {
            return false;
        }
    }
}
