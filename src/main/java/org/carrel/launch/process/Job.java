package org.carrel.launch.process;

import static org.carrel.domain.Require.require;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.carrel.domain.machine.ResourceLimits;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.Owner;

/// What hands are to start. Checked here, so that the starter checks again whatever it is sent.
/// @param argv        1 to 256 texts
/// @param environment at most 200; never the marker
/// @param directory   absolute, or empty for the session's own `tmp/`
/// @param files       as in `checked`
/// @param ownNetwork  in a network of its own, with nothing in it but loopback
/// @param keepsFiles  as in `LaunchSpec`
/// @param account     as in `HomeRequest`
record Job(
        SessionId id,
        Owner user,
        List<String> argv,
        Map<String, String> environment,
        String directory,
        Map<String, String> files,
        ResourceLimits limits,
        boolean ownNetwork,
        boolean keepsFiles,
        Optional<AccountId> account) {
    static final int MAX_CHARACTERS = 128 * 1024;

    private static final Pattern VARIABLE = Pattern.compile("[A-Za-z_][A-Za-z0-9_]{0,99}");
    private static final Pattern FILE = Pattern.compile("[A-Za-z0-9_][A-Za-z0-9_.-]{0,63}");

    Job {
        argv = List.copyOf(argv);
        environment = Map.copyOf(environment);
        files = checked(files);
        require(!argv.isEmpty() && argv.size() <= 256, "a command must have 1 to 256 arguments, not " + argv.size());
        require(
                !argv.getFirst().isEmpty() && !argv.getFirst().startsWith("-"),
                "invalid program name: " + argv.getFirst());
        require(environment.size() <= 200, "too many environment variables (at most 200): " + environment.size());
        require(
                directory.isEmpty() || directory.startsWith("/"),
                "the working directory must be an absolute path: " + directory);
        require(
                argv.stream().mapToInt(String::length).sum() <= MAX_CHARACTERS,
                "a command can have at most " + MAX_CHARACTERS + " characters");
        int size = 0;
        for (String word : argv) text(word);
        text(directory);
        for (var variable : environment.entrySet()) {
            require(
                    VARIABLE.matcher(variable.getKey()).matches(),
                    "invalid environment variable name: " + variable.getKey());
            require(
                    !variable.getKey().equals(Shim.MARKER),
                    Shim.MARKER + " is a reserved environment variable that Carrel sets itself");
            text(variable.getValue());
            size += variable.getValue().length();
        }
        require(
                size <= MAX_CHARACTERS,
                "the environment variables can have at most " + MAX_CHARACTERS + " characters in total");
    }

    HomeRequest home() {
        return new HomeRequest(user, account, keepsFiles);
    }

    /// @return these files, of which a session's own directory may have at most 16 of at most 64 KiB
    static Map<String, String> checked(Map<String, String> files) {
        require(files.size() <= 16, "too many startup files for a session (at most 16): " + files.size());
        for (var file : files.entrySet()) {
            require(FILE.matcher(file.getKey()).matches(), "invalid file name: " + file.getKey());
            require(
                    !SessionDirectory.RESERVED.contains(file.getKey()),
                    "this file name is reserved for Carrel: " + file.getKey());
            require(
                    file.getValue().length() <= 64 * 1024,
                    "a session's startup file is larger than 64 KiB: " + file.getKey());
        }
        return Map.copyOf(files);
    }

    private static void text(String value) {
        require(
                value.indexOf('\0') < 0,
                "commands, environment variables and startup files must not contain a NUL byte");
    }
}
