package org.carrel.launch.protocol;

import static org.carrel.domain.Require.require;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.carrel.domain.machine.ResourceLimits;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.UserId;
import org.carrel.launch.GroupFolder;

/// A process for `ProcessControl` to start. The privileged starter builds this record from each start request, so the
/// constructor's checks also protect the starter.
/// @param argv the command, with 1 to 256 elements
/// @param environment at most 200 variables. The variable `MARKER` is reserved for Carrel.
/// @param directory the absolute working directory, or an empty string for the session's `tmp/`
/// @param files the startup files; see `validateFiles`
/// @param ownNetwork whether the process gets a private network that has only a loopback interface
/// @param keepsFiles whether the session requires the user's home directory in order to start
/// @param account the ID of the account that currently has this user name; see `HomeRequest`
/// @param folders the group folders whose gids the process gets; see `GroupDirectories`
public record ProcessSpec(
        SessionId id,
        Owner user,
        List<String> argv,
        Map<String, String> environment,
        String directory,
        Map<String, String> files,
        ResourceLimits limits,
        boolean ownNetwork,
        boolean keepsFiles,
        Optional<AccountId> account,
        List<GroupFolder> folders) {
    /// The name of the environment variable that holds the session ID in each of a session's processes. Carrel
    /// trusts the value only if the process also has the session's uid.
    public static final String MARKER = "CARREL_SESSION";

    /// The names that Carrel itself uses in a session's directory.
    public static final Set<String> RESERVED_FILES = Set.of("log", "exit", "tmp", "written");

    static final int MAX_CHARACTERS = 128 * 1024;

    private static final Pattern VARIABLE = Pattern.compile("[A-Za-z_][A-Za-z0-9_]{0,99}");
    private static final Pattern FILE = Pattern.compile("[A-Za-z0-9_][A-Za-z0-9_.-]{0,63}");

    public ProcessSpec {
        folders = List.copyOf(folders);
        require(folders.size() <= GroupFolder.MAX_FOLDERS, "a session has too many group folders");
        require(folders.isEmpty() || user instanceof UserId, "only a user's own session can have group folders");
        argv = List.copyOf(argv);
        environment = Map.copyOf(environment);
        files = validateFiles(files);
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
        for (String argument : argv) requireNoNul(argument);
        requireNoNul(directory);
        for (var variable : environment.entrySet()) {
            require(
                    VARIABLE.matcher(variable.getKey()).matches(),
                    "invalid environment variable name: " + variable.getKey());
            require(
                    !variable.getKey().equals(MARKER),
                    MARKER + " is a reserved environment variable that Carrel sets itself");
            requireNoNul(variable.getValue());
            size += variable.getValue().length();
        }
        require(
                size <= MAX_CHARACTERS,
                "the environment variables can have at most " + MAX_CHARACTERS + " characters in total");
    }

    /// Describes a process without group folders.
    public ProcessSpec(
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
        this(id, user, argv, environment, directory, files, limits, ownNetwork, keepsFiles, account, List.of());
    }

    public HomeRequest home() {
        return new HomeRequest(user, account, keepsFiles);
    }

    /// Validates a session's startup files and returns a copy. At most 32 files of up to 64 KiB each are allowed.
    public static Map<String, String> validateFiles(Map<String, String> files) {
        require(files.size() <= 32, "too many startup files for a session (at most 32): " + files.size());
        for (var file : files.entrySet()) {
            require(FILE.matcher(file.getKey()).matches(), "invalid file name: " + file.getKey());
            require(!RESERVED_FILES.contains(file.getKey()), "this file name is reserved for Carrel: " + file.getKey());
            require(
                    file.getValue().length() <= 64 * 1024,
                    "a session's startup file is larger than 64 KiB: " + file.getKey());
        }
        return Map.copyOf(files);
    }

    private static void requireNoNul(String value) {
        require(
                value.indexOf('\0') < 0,
                "commands, environment variables and startup files must not contain a NUL byte");
    }
}
