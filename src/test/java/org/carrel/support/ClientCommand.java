package org.carrel.support;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.carrel.cli.CarrelCommand;
import org.carrel.cli.CommandEnvironment;

/// Runs a client command in the background of this JVM, as a script would run it.
public final class ClientCommand implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofMinutes(4);

    private final ByteArrayOutputStream output = new ByteArrayOutputStream();
    private final ByteArrayOutputStream errors = new ByteArrayOutputStream();
    private final FutureTask<Integer> result;

    public ClientCommand(String url, String token, String... arguments) {
        this(InstantSource.system(), url, token, arguments);
    }

    public ClientCommand(InstantSource clock, String url, String token, String... arguments) {
        var environment = new CommandEnvironment(
                new PrintStream(output, true, StandardCharsets.UTF_8),
                new PrintStream(errors, true, StandardCharsets.UTF_8),
                Map.of("CARREL_URL", url, "CARREL_TOKEN", token),
                Path.of("/nonexistent"),
                false,
                clock,
                List::of,
                _ -> Optional.empty(),
                _ -> Optional.empty());
        result = new FutureTask<>(() -> CarrelCommand.execute(environment, List.of(), arguments));
        Thread.startVirtualThread(result);
    }

    public String output() {
        return output.toString(StandardCharsets.UTF_8);
    }

    public String errors() {
        return errors.toString(StandardCharsets.UTF_8);
    }

    public ClientCommand awaitOutput(String text) throws Exception {
        Await.until("the command prints " + text, TIMEOUT, () -> result.isDone() || output().contains(text));
        assertThat(output()).as("%s", errors()).contains(text);
        return this;
    }

    public ClientCommand assertExit(int status) throws Exception {
        assertThat(result.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS))
                .as("%s%s", errors(), output())
                .isEqualTo(status);
        return this;
    }

    @Override
    public void close() {
        result.cancel(true);
    }
}
