package org.carrel.auth.pam.client;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.carrel.auth.pam.PamCommand;
import org.carrel.auth.pam.PamProtocol;
import org.carrel.auth.pam.PamRequest;
import org.carrel.auth.pam.PamResponse;
import org.carrel.auth.pam.PamService;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Sends requests to the PAM helper process. The helper starts with the first request. After a crash or a hang, the
/// next request restarts it.
///
/// Open this object while Carrel still runs as root, because most PAM modules need root privileges. Closing the object
/// stops the helper.
public final class PamProcess implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PamProcess.class);
    private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(60);
    /// The extra time that a request may spend waiting behind earlier requests.
    private static final Duration QUEUE_TIMEOUT = Duration.ofSeconds(30);

    private final PamService service;
    private final Process supervisor;
    private final Duration timeout;
    private final Map<String, CompletableFuture<PamResponse>> pending = new HashMap<>();
    private long lastRequestId;
    private boolean running;

    private PamProcess(PamService service, Process supervisor, Duration timeout) {
        this.service = service;
        this.supervisor = supervisor;
        this.timeout = timeout;
    }

    public static PamProcess open(PamService service) throws IOException {
        return open(service, DEFAULT_TIMEOUT);
    }

    /// @param timeout how long the PAM modules may take for each request
    static PamProcess open(PamService service, Duration timeout) throws IOException {
        PamProcess process =
                new PamProcess(service, PamCommand.program(service, timeout).start(), timeout.plus(QUEUE_TIMEOUT));
        Thread.ofPlatform().daemon().name("pam-answers").start(process::readResponses);
        // The helper's errors are forwarded through this process, because a hot restart can replace this process's
        // output streams.
        Thread.ofPlatform()
                .daemon()
                .name("pam-errors")
                .start(() -> process.supervisor.errorReader().lines().forEach(System.err::println));
        return process;
    }

    PamService service() {
        return service;
    }

    /// Sends a request and waits for the response.
    /// @throws IOException if no response arrives. The message explains the cause
    PamResponse call(PamRequest request) throws IOException, InterruptedException {
        Optional<String> missingFile = service.missingFileProblem();
        if (missingFile.isPresent()) throw new IOException(missingFile.get());
        CompletableFuture<PamResponse> response = new CompletableFuture<>();
        String requestId = send(request, response);
        try {
            return response.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException ended) {
            throw new IOException("the PAM helper process exited; try again", ended);
        } catch (TimeoutException timedOut) {
            throw new IOException("PAM did not respond within " + timeout.toSeconds() + " s", timedOut);
        } finally {
            removePending(requestId);
        }
    }

    /// Writes a request to the PAM helper process, which reads requests on a dedicated thread. The lock prevents
    /// concurrent requests from interleaving.
    private synchronized String send(PamRequest request, CompletableFuture<PamResponse> response) throws IOException {
        String requestId = Long.toString(++lastRequestId);
        List<String> fields = new ArrayList<>(List.of(requestId));
        fields.addAll(request.fields());
        // An empty line makes the shell start the helper. A helper that is already running ignores the line.
        String lines = (running ? "" : "\n") + PamProtocol.encode(fields);
        try {
            supervisor.getOutputStream().write(lines.getBytes(StandardCharsets.UTF_8));
            supervisor.getOutputStream().flush();
        } catch (IOException gone) {
            throw new IOException("the PAM helper process was killed; restart Carrel", gone);
        }
        running = true;
        pending.put(requestId, response);
        return requestId;
    }

    private synchronized Optional<CompletableFuture<PamResponse>> removePending(String requestId) {
        return Optional.ofNullable(pending.remove(requestId));
    }

    private void readResponses() {
        try (BufferedReader responses = supervisor.inputReader(StandardCharsets.UTF_8)) {
            for (String line = responses.readLine(); line != null; line = responses.readLine()) {
                if (line.equals(PamCommand.EXIT_MARKER)) onHelperExit();
                else {
                    List<String> fields = PamProtocol.decode(line);
                    removePending(fields.getFirst())
                            .ifPresent(response -> response.complete(PamResponse.of(fields.subList(1, fields.size()))));
                }
            }
        } catch (IOException closed) {
            // The stream was closed, so there will be no more requests.
        }
        onHelperExit();
    }

    private void onHelperExit() {
        List<CompletableFuture<PamResponse>> unanswered;
        synchronized (this) {
            running = false;
            unanswered = List.copyOf(pending.values());
            pending.clear();
        }
        if (!unanswered.isEmpty())
            LOG.warn(
                    "the PAM helper process exited before it finished responding unanswered_requests={}",
                    unanswered.size());
        for (CompletableFuture<PamResponse> each : unanswered)
            each.completeExceptionally(new IOException("no response from PAM"));
    }

    @Override
    public void close() throws IOException {
        supervisor.getOutputStream().close();
    }
}
