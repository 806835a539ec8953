package org.carrel.auth.pam;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/// The main class of the PAM helper process. It reads one request per line from standard input, and exits when the
/// input ends or a module hangs. Responses go to file descriptor 3, because modules may print to standard output.
///
/// Keep this class's name, its arguments and its protocol. The shell of an older Carrel starts the helper at the first
/// sign-in, which may come after an upgrade has replaced the jar.
public final class PamMain {
    private static final Path RESPONSE_PATH = Path.of("/proc/self/fd/3");
    private static final int WORKER_COUNT = 4;
    /// PAM modules expect the stack size of a program's main thread.
    private static final long STACK_BYTES = 8 << 20;

    private final OutputStream responses;
    private final Duration timeout;
    private final PamService service;
    private final ExecutorService workers = Executors.newFixedThreadPool(
            WORKER_COUNT,
            Thread.ofPlatform().daemon().name("pam-", 0).stackSize(STACK_BYTES).factory());
    /// All responses are written on this executor's single thread.
    private final ScheduledExecutorService scheduler = Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().daemon().name("pam-clock").factory());

    private PamMain(OutputStream responses, Duration timeout, PamService service) {
        this.responses = responses;
        this.timeout = timeout;
        this.service = service;
    }

    /// @param arguments the request timeout in milliseconds, the PAM service, and optionally the directory of the
    ///     service file. Requests cannot select the service, because they come from an unprivileged process and
    ///     this helper runs as root
    static void main(String[] arguments) throws IOException {
        PamMain main = new PamMain(
                Files.newOutputStream(RESPONSE_PATH, StandardOpenOption.WRITE),
                Duration.ofMillis(Long.parseLong(arguments[0])),
                new PamService(
                        arguments[1],
                        Arrays.stream(arguments).skip(2).findFirst().map(Path::of)));
        BufferedReader requests = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = requests.readLine(); line != null; line = requests.readLine())
            if (!line.isEmpty()) main.handleRequest(PamProtocol.decode(line));
        Runtime.getRuntime().halt(0); // Exit even if a module is still running.
    }

    private void handleRequest(List<String> fields) {
        PamRequest request = PamRequest.of(fields.subList(1, fields.size()));
        workers.execute(() -> {
            Future<?> watchdog = scheduler.schedule(this::exitOnTimeout, timeout.toMillis(), TimeUnit.MILLISECONDS);
            PamCheck check = PamCheck.of(request, service);
            watchdog.cancel(false);
            scheduler.schedule(
                    () -> sendResponse(fields.getFirst(), check.response()),
                    check.delay().toMillis(),
                    TimeUnit.MILLISECONDS);
        });
    }

    private void exitOnTimeout() {
        System.err.println("PAM did not respond within " + timeout.toSeconds()
                + " s, so the PAM helper process is exiting; check the modules in the PAM service file");
        Runtime.getRuntime().halt(1);
    }

    private void sendResponse(String requestId, PamResponse response) {
        List<String> fields = new ArrayList<>(List.of(requestId));
        fields.addAll(response.fields());
        try {
            responses.write(PamProtocol.encode(fields).getBytes(StandardCharsets.UTF_8));
        } catch (IOException gone) {
            throw new UncheckedIOException(gone);
        }
    }
}
