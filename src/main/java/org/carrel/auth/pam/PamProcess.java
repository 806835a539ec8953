package org.carrel.auth.pam;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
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
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The process that asks PAM, as Carrel sees it: begun with the first question, and again with the next one after it
/// has crashed or hung. To be opened while this program is still root, which most modules need; closing it ends it.
public final class PamProcess implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PamProcess.class);
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    /// for those in front
    private static final Duration IN_LINE = Duration.ofSeconds(30);

    private static final String ENDED = "ended";

    /// A shell that stays root and does nothing until a line comes. From there on the process reads the lines itself.
    private static final String KEEPER = """
            while read -r begin; do
                "$@" 3>&1 >&2
                echo %s
            done
            """.formatted(ENDED);

    private final PamService service;
    private final Process keeper;
    private final Duration patience;
    private final Map<String, CompletableFuture<PamAnswer>> asked = new HashMap<>();
    private long last;
    private boolean running;

    private PamProcess(PamService service, Process keeper, Duration patience) {
        this.service = service;
        this.keeper = keeper;
        this.patience = patience;
    }

    public static PamProcess open(PamService service) throws IOException {
        return open(service, PATIENCE);
    }

    /// @param patience with the modules, for each question
    static PamProcess open(PamService service, Duration patience) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                "/bin/sh",
                "-c",
                KEEPER,
                "carrel-pam",
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx32m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "--enable-native-access=ALL-UNNAMED",
                "-cp",
                System.getProperty("java.class.path"),
                PamMain.class.getName(),
                Long.toString(patience.toMillis()),
                service.name()));
        service.directory().map(Path::toString).ifPresent(command::add);
        ProcessBuilder builder = new ProcessBuilder(command);
        builder.environment().clear();
        builder.environment().put("PATH", "/usr/sbin:/usr/bin:/sbin:/bin");
        builder.environment().put("LC_ALL", "C.UTF-8");
        PamProcess process = new PamProcess(service, builder.start(), patience.plus(IN_LINE));
        Thread.ofPlatform().daemon().name("pam-answers").start(process::hear);
        // through this program, whose own outputs may become others in a hot restart
        Thread.ofPlatform()
                .daemon()
                .name("pam-errors")
                .start(() -> process.keeper.errorReader().lines().forEach(System.err::println));
        return process;
    }

    PamService service() {
        return service;
    }

    /// @throws IOException when there is no answer, with a sentence
    PamAnswer ask(PamQuestion question) throws IOException, InterruptedException {
        Optional<String> absence = service.absence();
        if (absence.isPresent()) throw new IOException(absence.get());
        CompletableFuture<PamAnswer> answer = new CompletableFuture<>();
        String number = send(question, answer);
        try {
            return answer.get(patience.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException ended) {
            throw new IOException("the PAM helper process exited; try again", ended);
        } catch (TimeoutException silent) {
            throw new IOException("PAM did not respond within " + patience.toSeconds() + " s", silent);
        } finally {
            forget(number);
        }
    }

    /// Holds the lock while it writes: lines of two at once would be one. Who reads them does nothing else.
    private synchronized String send(PamQuestion question, CompletableFuture<PamAnswer> answer) throws IOException {
        String number = Long.toString(++last);
        List<String> words = new ArrayList<>(List.of(number));
        words.addAll(question.words());
        // an empty line is for the shell; a process that runs all the same passes over it
        String lines = (running ? "" : "\n") + PamLine.of(words);
        try {
            keeper.getOutputStream().write(lines.getBytes(StandardCharsets.UTF_8));
            keeper.getOutputStream().flush();
        } catch (IOException gone) {
            throw new IOException("the PAM helper process was killed; restart Carrel", gone);
        }
        running = true;
        asked.put(number, answer);
        return number;
    }

    private synchronized Optional<CompletableFuture<PamAnswer>> forget(String number) {
        return Optional.ofNullable(asked.remove(number));
    }

    private void hear() {
        try (BufferedReader answers = keeper.inputReader(StandardCharsets.UTF_8)) {
            for (String line = answers.readLine(); line != null; line = answers.readLine()) {
                if (line.equals(ENDED)) ended();
                else {
                    List<String> words = PamLine.words(line);
                    forget(words.getFirst())
                            .ifPresent(answer -> answer.complete(PamAnswer.of(words.subList(1, words.size()))));
                }
            }
        } catch (IOException closed) {
            // nothing more is asked
        }
        ended();
    }

    private void ended() {
        List<CompletableFuture<PamAnswer>> unanswered;
        synchronized (this) {
            running = false;
            unanswered = List.copyOf(asked.values());
            asked.clear();
        }
        if (!unanswered.isEmpty())
            LOG.warn(
                    "the PAM helper process exited before it finished responding unanswered_requests={}",
                    unanswered.size());
        for (CompletableFuture<PamAnswer> each : unanswered)
            each.completeExceptionally(new IOException("no response from PAM"));
    }

    @Override
    public void close() throws IOException {
        keeper.getOutputStream().close();
    }
}
