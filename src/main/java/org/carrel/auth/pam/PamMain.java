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

/// The process that asks PAM. Each line of its standard input is a question. It ends with that input, or when a module
/// hangs. Its answers go to descriptor 3, since modules may print.
public final class PamMain {
    private static final Path ANSWERS = Path.of("/proc/self/fd/3");
    private static final int AT_ONCE = 4;
    /// as much as the first thread of a program has, for which modules are written
    private static final long STACK_BYTES = 8 << 20;

    private final OutputStream answers;
    private final Duration patience;
    private final PamService service;
    private final ExecutorService workers = Executors.newFixedThreadPool(
            AT_ONCE,
            Thread.ofPlatform().daemon().name("pam-", 0).stackSize(STACK_BYTES).factory());
    /// writes all answers
    private final ScheduledExecutorService clock = Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().daemon().name("pam-clock").factory());

    private PamMain(OutputStream answers, Duration patience, PamService service) {
        this.answers = answers;
        this.patience = patience;
        this.service = service;
    }

    /// @param words milliseconds that a question may take; the service, which nobody can choose later, since who asks
    ///              has given up root; and the directory of its file, if it isn't the machine's own
    static void main(String[] words) throws IOException {
        PamMain main = new PamMain(
                Files.newOutputStream(ANSWERS, StandardOpenOption.WRITE),
                Duration.ofMillis(Long.parseLong(words[0])),
                new PamService(
                        words[1], Arrays.stream(words).skip(2).findFirst().map(Path::of)));
        BufferedReader questions = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = questions.readLine(); line != null; line = questions.readLine())
            if (!line.isEmpty()) main.take(PamLine.words(line));
        Runtime.getRuntime().halt(0); // whatever a module does
    }

    private void take(List<String> words) {
        PamQuestion question = PamQuestion.of(words.subList(1, words.size()));
        workers.execute(() -> {
            Future<?> end = clock.schedule(this::end, patience.toMillis(), TimeUnit.MILLISECONDS);
            PamCheck check = PamCheck.of(question, service);
            end.cancel(false);
            clock.schedule(
                    () -> tell(words.getFirst(), check.answer()), check.delay().toMillis(), TimeUnit.MILLISECONDS);
        });
    }

    private void end() {
        System.err.println("PAM did not respond within " + patience.toSeconds()
                + " s, so the PAM helper process is exiting; check the modules in the PAM service file");
        Runtime.getRuntime().halt(1);
    }

    private void tell(String number, PamAnswer answer) {
        List<String> words = new ArrayList<>(List.of(number));
        words.addAll(answer.words());
        try {
            answers.write(PamLine.of(words).getBytes(StandardCharsets.UTF_8));
        } catch (IOException gone) {
            throw new UncheckedIOException(gone);
        }
    }
}
