package org.carrel.launch;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.carrel.domain.machine.Endpoint;
import org.carrel.domain.session.Handle;
import org.carrel.domain.session.SessionId;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Workloads that are no sessions: each does one thing and ends, at the latest with whoever began it. What is under way
/// is noted, so that the next program ends and removes what this one couldn't.
public final class Errands {
    /// without them some networks have no way out
    private static final List<String> PROXIES =
            List.of("http_proxy", "https_proxy", "no_proxy", "HTTP_PROXY", "HTTPS_PROXY", "NO_PROXY");

    private static final Logger log = LoggerFactory.getLogger(Errands.class);

    private final Launcher launcher;
    private final Path notes;
    private final Path run;

    private Errands(Launcher launcher, Path notes, Path run) {
        this.launcher = launcher;
        this.notes = notes;
        this.run = run;
    }

    /// To be opened before the agent, which would wonder at what an earlier program has left.
    /// @param notes a directory for them, made when missing
    /// @param run   below which sockets lie
    public static Errands open(Launcher launcher, Path notes, Path run) throws IOException {
        Errands errands = new Errands(launcher, Files.createDirectories(notes), run);
        errands.endLeft();
        return errands;
    }

    private void endLeft() throws IOException {
        List<Path> left;
        try (Stream<Path> all = Files.list(notes)) {
            left = all.toList();
        }
        if (left.isEmpty()) return;
        Map<SessionId, Handle> running = new HashMap<>();
        for (Launcher.Found found : launcher.scan()) running.put(found.id(), found.handle());
        for (Path note : left) {
            SessionId id = new SessionId(note.getFileName().toString());
            log.info("stopping a background job left over from the previous run of Carrel session={}", id);
            end(id, Optional.ofNullable(running.get(id)));
        }
    }

    /// @param spec for a new id, and an endpoint at which nothing need listen
    public Errand begin(BiFunction<SessionId, Endpoint, LaunchSpec> spec)
            throws IOException, LaunchException, InterruptedException {
        byte[] random = new byte[10];
        new SecureRandom().nextBytes(random);
        SessionId id = SessionId.of(random);
        Files.createFile(notes.resolve(id.value()));
        try {
            Endpoint unused =
                    new Endpoint.Unix(run.resolve(id.value()).resolve("s").toString());
            return new Errand(id, launcher.launch(spec.apply(id, unused)));
        } catch (LaunchException | InterruptedException | RuntimeException failed) {
            endOrWarn(id, Optional.empty());
            throw failed;
        }
    }

    /// This program's, but none with a password: code of others runs in the same environment.
    public static Map<String, String> proxies(Map<String, String> environment) {
        Map<String, String> open = new HashMap<>(environment);
        open.keySet().retainAll(PROXIES);
        if (open.values().removeIf(value -> value.contains("@")))
            log.warn("app files are downloaded without the HTTP proxy, because other"
                    + " users' code could read the password in the proxy URL next=\"in"
                    + " the app's env setting, set a proxy URL that has no password\"");
        return open;
    }

    private void endOrWarn(SessionId id, Optional<Handle> handle) {
        // an interrupt would close the way to the starter before it has been asked
        boolean wasInterrupted = Thread.interrupted();
        try {
            end(id, handle);
        } catch (IOException left) {
            log.warn("could not clean up after a background job session={} cause=\"{}\"", id, left.toString());
        } finally {
            if (wasInterrupted) Thread.currentThread().interrupt();
        }
    }

    private void end(SessionId id, Optional<Handle> handle) throws IOException {
        // with all that it has started
        if (handle.isPresent()) launcher.clean(id, handle.get());
        launcher.forget(id);
        Files.deleteIfExists(notes.resolve(id.value()));
    }

    /// Closing it ends all its processes, and removes its files and its log.
    public final class Errand implements AutoCloseable {
        private final SessionId id;
        private final Handle handle;

        private Errand(SessionId id, Handle handle) {
            this.id = id;
            this.handle = handle;
        }

        public Launcher.Life life() {
            return launcher.look(handle);
        }

        public Path log() {
            return launcher.log(id);
        }

        public Launcher.Usage usage() throws IOException {
            return launcher.usage(handle);
        }

        @Override
        public void close() {
            endOrWarn(id, Optional.of(handle));
        }
    }
}
