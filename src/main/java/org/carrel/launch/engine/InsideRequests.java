package org.carrel.launch.engine;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.carrel.base.Threads;
import org.carrel.domain.session.SessionId;
import org.carrel.launch.Signal;
import org.carrel.launch.Usage;
import org.carrel.launch.inside.InsideFiles;
import org.carrel.launch.inside.InsideFrame;
import org.carrel.launch.inside.InsideFrame.Type;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The requests that the node sends to one session. The session's user can forge every reply, so all values are
/// limited.
final class InsideRequests {
    private static final Logger log = LoggerFactory.getLogger(InsideRequests.class);
    /// These limits are far above real values.
    static final long MAX_MEMORY_BYTES = 1L << 45;
    private static final long MAX_CPU_NANOS = 1L << 60;
    private static final int MAX_PROCESSES = 100_000;

    private final SessionId id;
    private final Supplier<Optional<ControlConnection>> control;
    private final AtomicLong cpuNanos = new AtomicLong();
    /// The new content of the startup files that the session has not received yet.
    private final Map<String, String> pendingFiles = new ConcurrentHashMap<>();

    InsideRequests(SessionId id, Supplier<Optional<ControlConnection>> control) {
        this.id = id;
        this.control = control;
    }

    void signal(Signal signal) throws IOException {
        call(Type.SIGNAL, signal.name());
    }

    Usage usage() throws IOException {
        InsideFrame reply = call(Type.USAGE);
        return new Usage(
                cpuNanos.accumulateAndGet(number(reply.field(0), MAX_CPU_NANOS), Math::max),
                number(reply.field(1), MAX_MEMORY_BYTES),
                (int) number(reply.field(2), MAX_PROCESSES),
                reply.fields().size() > 3 && Boolean.parseBoolean(reply.field(3)));
    }

    Map<String, String> readStateFiles(String pattern) throws IOException {
        List<String> fields = call(Type.READ_FILES, pattern).fields();
        Map<String, String> files = new HashMap<>();
        for (int i = 0; i + 1 < fields.size() && files.size() < InsideFiles.MAX_STATE_FILES; i += 2)
            files.put(fields.get(i), fields.get(i + 1));
        return files;
    }

    /// A session that is waiting or redialing gets the file when it connects.
    void replaceFile(String name, String text) throws IOException {
        pendingFiles.put(name, text);
        if (control.get().isPresent()) flushFiles();
    }

    void sendPendingFiles() {
        if (pendingFiles.isEmpty()) return;
        Threads.start("inside-files", () -> {
            try {
                flushFiles();
            } catch (IOException e) {
                log.debug("could not replace a startup file session={} cause={}", id, e.toString());
            }
        });
    }

    /// The lock prevents an older content from overtaking a newer one.
    private synchronized void flushFiles() throws IOException {
        for (var file : pendingFiles.entrySet()) {
            call(Type.REPLACE_FILE, file.getKey(), file.getValue());
            pendingFiles.remove(file.getKey(), file.getValue());
        }
    }

    private InsideFrame call(Type type, String... fields) throws IOException {
        return control.get()
                .orElseThrow(() -> new IOException("the session is not connected"))
                .call(type, fields);
    }

    private static long number(String text, long max) throws IOException {
        try {
            return Math.clamp(Long.parseLong(text), 0, max);
        } catch (NumberFormatException _) {
            throw new IOException("the session reported an invalid number");
        }
    }
}
