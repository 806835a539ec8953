package org.carrel.session.kind;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import org.carrel.domain.app.App;
import org.carrel.domain.machine.Endpoint;
import org.carrel.domain.session.SessionKey;
import org.carrel.session.kind.KindDriver.Plan;
import org.carrel.session.kind.KindDriver.Probe;
import org.carrel.session.kind.KindDriver.Secret;
import org.carrel.session.kind.KindDriver.Served;
import org.carrel.session.kind.KindDriver.Site;
import org.carrel.launch.RNotes;

/// An `rserver` for one session alone, with this program's uid. Such a server gives its R the home and the
/// environment of the account (`core/system/PosixSystem.cpp`), which all sessions would share, and their state with
/// it. So R is begun by a few lines (`rsession-path`) that give it back the home of its user, and a place of its
/// own for its state: by the session's name, so that a suspended one resumes under the same name and two side by
/// side don't write the same.
final class OwnRserver {
    private static final String STATE = "state";
    private static final int SESSIONS_MOST = 100;
    private static final int HELP_BYTES_MOST = 64 << 10;
    private static final Map<List<String>, Boolean> HAVE_SOCKETS = new ConcurrentHashMap<>();
    private static final int WORD_BYTES_MOST = 40;

    /// What ends last is R, which saves itself when the server ends: the session is over after that.
    private static final String START = """
            account=$1 state=$2 link=$3 rserver=$4
            shift 4
            export USER="$account" LOGNAME="$account" RSTUDIO_DATA_HOME="$HOME/.local/share/$state"
            CARREL_RSESSION=$(dirname "$(readlink -f "$(command -v "$rserver")")")/rsession
            export CARREL_RSESSION
            [ -d "$link" ] || { mkdir -m 700 "$link" || exit 1; trap 'rm -rf "$link"' EXIT; }
            mkdir -p "$RSTUDIO_DATA_HOME/sessions/active" "$link/d" && ln -sfn "$RSTUDIO_DATA_HOME/sessions/active" "$link/state"
            export -p >"$TMPDIR/environment"
            cat >"$TMPDIR/rsession" <<'END'
            #!/bin/sh
            here=${0%/*}
            . "$here/environment"
            echo $$ >"$here/r.pid"
            exec "$CARREL_RSESSION" "$@"
            END
            chmod 700 "$TMPDIR/rsession"
            trap : INT TERM HUP QUIT USR1 USR2
            "$rserver" "$@" --rsession-path="$TMPDIR/rsession"
            status=$?
            while r=$(cat "$TMPDIR/r.pid" 2>/dev/null) && kill -0 "$r" 2>/dev/null; do sleep 0.1; done
            exit $status
            """;

    private OwnRserver() {}

    /// @param rserver what is run, with its first words
    static Plan plan(App app, Site site, List<String> rserver, Probe probe) {
        String own = site.baseDirectory();
        String link = link(site.endpoint(), site.secret()).toString();
        String state = site.name().equals(SessionKey.DEFAULT_NAME) ? "rstudio" : "rstudio-" + site.name();
        List<String> argv = new ArrayList<>(List.of("/bin/sh", own + "/start", account(), state, link));
        argv.addAll(rserver);
        argv.addAll(List.of(
                "--server-daemonize=0",
                "--server-user=" + account(),
                "--www-frame-origin=same",
                "--www-verify-user-agent=0",
                "--server-data-dir=" + link + "/d",
                "--server-pid-file=" + own + "/tmp/rserver.pid",
                "--database-config-file=" + own + "/database.conf",
                "--secure-cookie-key-file=" + own + "/secure-cookie-key"));
        argv.addAll(
                switch (site.endpoint()) {
                    case Endpoint.Unix(var socket) -> List.of("--auth-none=1", "--www-socket=" + socket);
                    // everybody on the machine can ask there: only who has the session's own key is signed on. An
                    // rserver without root signs on whoever comes unless it is told not to.
                    case Endpoint.Tcp(var port) ->
                        List.of(
                                "--auth-none=0",
                                "--auth-validate-users=0",
                                "--www-address=127.0.0.1",
                                "--www-port=" + port);
                });
        return new Plan(
                argv,
                app.environment(),
                app.directory().orElse(""),
                Map.of(
                        "start",
                        START,
                        "database.conf",
                        "provider=sqlite\ndirectory=" + own + "/tmp/database\n",
                        "secure-cookie-key",
                        site.secret().value()),
                List.of(),
                probe);
    }

    /// Where the server's own sockets are, whose paths have few bytes, and the way to what R says of itself. Beside the
    /// session's socket, and where it has none in a directory that nobody can guess.
    private static Path link(Endpoint endpoint, Secret secret) {
        return switch (endpoint) {
            case Endpoint.Unix(var socket) -> Path.of(socket).resolveSibling("").normalize();
            case Endpoint.Tcp _ -> {
                byte[] named = ("link of " + secret.value()).getBytes(StandardCharsets.US_ASCII);
                yield Path.of("/tmp/carrel-" + UUID.nameUUIDFromBytes(named));
            }
        };
    }

    /// Whether it can listen on a socket: since 2024.12. Others don't start with that option.
    /// @param rserver as in `plan`
    static boolean hasSockets(List<String> rserver) {
        return HAVE_SOCKETS.computeIfAbsent(rserver, OwnRserver::askForSockets);
    }

    /// @return true as well when it doesn't say: what is wrong with it shows when it is started
    private static boolean askForSockets(List<String> rserver) {
        List<String> command = new ArrayList<>(List.of("/usr/bin/timeout", "-k", "1", "10"));
        command.addAll(rserver);
        command.add("--help");
        try {
            Process process = new ProcessBuilder(command)
                    .redirectErrorStream(true)
                    .redirectInput(Path.of("/dev/null").toFile())
                    .start();
            try (var said = process.getInputStream()) {
                String help = new String(said.readNBytes(HELP_BYTES_MOST), StandardCharsets.UTF_8);
                return help.contains("--www-socket") || !help.contains("--www-port");
            } finally {
                process.destroyForcibly();
            }
        } catch (IOException silent) {
            return true;
        }
    }

    /// whom all such sessions run as
    static String account() {
        return System.getProperty("user.name", "");
    }

    /// R says so in its files, also while it only waits for something.
    static boolean isWorking(Served served) throws IOException {
        return notes(served).stream().anyMatch(RNotes::executes);
    }

    static boolean isSaving(Served served) throws IOException {
        return notes(served).stream().anyMatch(RNotes::saves);
    }

    private static List<RNotes> notes(Served served) throws IOException {
        Path state = link(served.endpoint(), served.secret()).resolve(STATE);
        List<RNotes> all = new ArrayList<>();
        try (DirectoryStream<Path> sessions = Files.newDirectoryStream(state, "session-*")) {
            for (Path session : sessions) {
                Path notes = session.resolve("properites");
                all.add(new RNotes(
                        word(notes.resolve("running")),
                        word(notes.resolve("executing")),
                        word(notes.resolve("last-used")),
                        word(notes.resolve("activity_state")),
                        word(notes.resolve("suspend_timestamp"))));
                if (all.size() == SESSIONS_MOST) break;
            }
        }
        return all;
    }

    private static String word(Path file) throws IOException {
        if (!Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)) return "";
        try (var in = Files.newInputStream(file, LinkOption.NOFOLLOW_LINKS)) {
            return new String(in.readNBytes(WORD_BYTES_MOST), StandardCharsets.US_ASCII).strip();
        }
    }
}
