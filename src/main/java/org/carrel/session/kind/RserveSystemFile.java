package org.carrel.session.kind;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.carrel.base.Alert;
import org.carrel.base.AlertType;
import org.carrel.base.ForeignFields;
import org.carrel.domain.app.AppId;

/// The system-wide `Rserv.conf`, which Rserve reads before the file that Carrel writes for a session. Source of the
/// options: `setConfig` in Rserv.c of Rserve 1.8.
record RserveSystemFile(Path file) {
    private static final int MAX_BYTES = 1 << 20;

    private static final AlertType IGNORED = AlertType.warning(
                    "settings.rserve-options-ignored",
                    "these restrictions in {file} do not apply to the app {app}: {options}",
                    "control access with the app's settings `allow`, `users` and `groups`, and then remove the options."
                            + " Programs on a gateway's own machine need no password. `carrel check` explains each option")
            .per("app");
    private static final AlertType UNREADABLE = AlertType.warning(
                    "settings.rserve-file-unreadable",
                    "could not read {file}, so its options may not apply to the app {app}",
                    "make the file readable for all users, or remove it")
            .per("app");

    /// Matches the lines that open a network port, which a session's own configuration cannot undo.
    private static final Pattern PORT = Pattern.compile(
            "\\s*((https?|tls|qap\\.tls|http\\.tls)\\.port)[\\s=:]+(?!0+\\s*$)[0-9].*", Pattern.CASE_INSENSITIVE);

    private static final Pattern OPTION = Pattern.compile("([^\\s#;=:][^\\s=:]*)[\\s=:]*(.*)", Pattern.DOTALL);
    private static final Pattern OFF = Pattern.compile("(?i)0*|no|disabled?|false|off");
    private static final Set<String> ALWAYS_ON = Set.of("qap", "rserve", "workdir.clean");

    private static final ForeignFields OPTIONS = ForeignFields.honoring(names("""
                    source eval fileio maxsendbuf umask workdir.mode workdir.parent.mode oob oob.idle.interval
                    console.oob console.input forward.stdio close.all.stdio io.use.context use.idle.callback
                    msg.id tag.argv ulog log.io pid.file fork
                    http.port https.port http.tls.port tls.port qap.tls.port"""))
            .warningAbout(
                    "Programs on a gateway's own machine can run R without a password. Control access from other"
                            + " machines with the app's settings `allow`, `users` and `groups`.",
                    names("auth auth.function pwdfile allow"))
            .warningAbout(
                    "Every client can run any R code. Limit the clients with the app's settings `allow`, `users`"
                            + " and `groups`.",
                    names("qap rserve qap.oc rserve.oc websockets.qap.oc"))
            .warningAbout(
                    "For TLS, set `tls`, and the app's `tls-port` and `client-ca`.",
                    names("switch.qap.tls tls.key tls.cert tls.ca tls.client"))
            .warningAbout(
                    "All connections run under the app's own account, and can read that account's files.",
                    names("chroot uid gid random.uid random.gid auto.uid auto.gid"))
            .warningAbout("The size limit of a message is always 256 MiB.", "maxinbuf")
            .warningAbout("Every local program can connect to the app's `port`.", "socket", "sockmod")
            .ignoring("Remote clients sign in with a token.", names("plaintext cachepwd rsa.key"))
            .ignoring(
                    "Rserve does not switch accounts.",
                    names("su random.uid.range default.uid default.gid http.user https.user websockets.user"))
            .ignoring("Use the app's settings `port` and `allow`.", names("port qap.port remote ipv6 keep.alive"))
            .ignoring("WebSocket clients connect to /rserve/APP on the portal.", names("""
                    websockets websockets.qap websockets.text websockets.port websockets.tls.port
                    http.upgrade.websockets http.raw.body"""))
            .ignoring("Each connection gets a temporary working directory.", "workdir", "workdir.clean")
            .ignoring("R uses UTF-8 and is not interactive.", "encoding", "interactive")
            .ignoring(
                    "Only Carrel starts and stops Rserve.",
                    names("daemon deamon shutdown control r-control r.control"));

    Optional<String> openPortProblem() {
        return lines().orElse(List.of()).stream()
                .map(PORT::matcher)
                .filter(Matcher::matches)
                .findFirst()
                .map(port -> file + " makes every Rserve process on this node open a port. Anyone could run"
                        + " commands through that port; remove this line from the file: " + port.group(1));
    }

    List<String> ignoredOptions() {
        return review(lines().orElse(List.of())).stream()
                .map(note -> note.text(file.toString()))
                .toList();
    }

    List<Alert> alerts(AppId app) {
        Optional<List<String>> lines = lines();
        if (lines.isEmpty()) return List.of(UNREADABLE.with("file", file, "app", app));
        String options = review(lines.get()).stream()
                .filter(ForeignFields.Note::isWarning)
                .flatMap(note -> note.fields().stream())
                .collect(Collectors.joining(", "));
        return options.isEmpty() ? List.of() : List.of(IGNORED.with("file", file, "app", app, "options", options));
    }

    private static List<ForeignFields.Note> review(List<String> lines) {
        Map<String, String> options = new LinkedHashMap<>();
        for (String line : lines) {
            Matcher option = OPTION.matcher(line.strip());
            if (option.matches()) options.put(option.group(1).toLowerCase(Locale.ROOT), option.group(2));
        }
        options.entrySet().removeIf(option -> agreesWithCarrel(option.getKey(), option.getValue()));
        return OPTIONS.review(options.keySet());
    }

    private static boolean agreesWithCarrel(String name, String value) {
        return switch (name) {
            case "encoding" -> value.equals("utf8");
            case "maxinbuf" -> value.equals(Integer.toString(RserveDriver.MAX_MESSAGE_KIB));
            default -> OFF.matcher(value).matches() != ALWAYS_ON.contains(name);
        };
    }

    /// Returns empty if the file exists but cannot be read.
    private Optional<List<String>> lines() {
        try (InputStream in = Files.newInputStream(file)) {
            return Optional.of(new String(in.readNBytes(MAX_BYTES), StandardCharsets.ISO_8859_1)
                    .lines()
                    .toList());
        } catch (NoSuchFileException _) {
            return Optional.of(List.of());
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    private static String[] names(String text) {
        return text.split("\\s+");
    }
}
