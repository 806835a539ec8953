package org.carrel.launch.process;

import static org.carrel.domain.Require.require;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.user.AccountRule;

/// Where sessions have their things. All three directories belong to whoever starts processes; as root nobody else may
/// write in them or in anything above them, else a link put there would be followed with root's rights.
/// @param boxes `<id>/{log,exit,tmp/,files}`
/// @param homes `<user>/`, for users without a home of the machine's own
/// @param run   `<id>/s`, sockets; at most 75 bytes, because the kernel's limit for a socket's path is 107
/// @param engine the socket of the container engine, where there is one
/// @param accounts with which accounts of the machine users' sessions run, as root alone can start them. Their own
/// homes
///                 count where they lie below `homes`
/// @param pamService by which those sessions are opened for PAM too, a file in `/etc/pam.d`; empty: they aren't
/// @param rservers sockets of RStudio Servers that run already, which only root may open; at most `RSERVERS_MOST`
public record Directories(
        Path boxes,
        Path homes,
        Path run,
        Path engine,
        AccountRule accounts,
        Optional<String> pamService,
        List<String> rservers) {
    static final int RSERVERS_MOST = 64;
    private static final Path USUAL_ENGINE = Path.of("/var/run/docker.sock");

    public Directories {
        require(
                boxes.isAbsolute() && homes.isAbsolute() && run.isAbsolute(),
                "the directories for sessions, homes and sockets must be absolute paths");
        rservers = List.copyOf(rservers);
        require(
                rservers.size() <= RSERVERS_MOST,
                "the apps' `rserver` settings can name at most " + RSERVERS_MOST + " different servers in total");
        require(
                run.toString().length() <= 75,
                "the directory path is too long for Unix sockets (at most 75 characters): " + run);
    }

    public Directories(Path boxes, Path homes, Path run) {
        this(boxes, homes, run, USUAL_ENGINE, AccountRule.NONE, Optional.empty(), List.of());
    }

    public static Directories below(Path state, Path run) {
        return new Directories(state.resolve("boxes"), state.resolve("homes"), run);
    }

    /// The same, with homes that lie elsewhere.
    public Directories withHomes(Path others) {
        return new Directories(boxes, others, run, engine, accounts, pamService, rservers);
    }

    public Directories withEngine(Path other) {
        return new Directories(boxes, homes, run, other, accounts, pamService, rservers);
    }

    public Directories withRservers(List<String> sockets) {
        return new Directories(boxes, homes, run, engine, accounts, pamService, sockets);
    }

    public Directories withAccounts(AccountRule others) {
        return new Directories(boxes, homes, run, engine, others, pamService, rservers);
    }

    public Directories withPamService(Optional<String> other) {
        return new Directories(boxes, homes, run, engine, accounts, other, rservers);
    }

    /// One in which sessions have theirs.
    /// @param apart every user has a uid of their own, and must get through
    static void make(Path directory, boolean apart) throws IOException {
        Files.createDirectories(directory);
        SessionDirectory.mode(directory, apart ? 0711 : 0700);
    }

    Path socketDirectory(SessionId id) {
        return run.resolve(id.value());
    }
}
