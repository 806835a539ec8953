package org.carrel.launch.admin;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.io.OutputStream;
import java.io.PipedInputStream;
import java.io.PipedOutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import org.carrel.domain.machine.ResourceLimits;
import org.carrel.domain.session.SessionId;
import org.carrel.launch.LaunchException;
import org.carrel.launch.protocol.HomeRequest;
import org.carrel.launch.protocol.ProcessSpec;
import org.carrel.launch.protocol.SessionLeader;
import org.carrel.launch.root.LocalProcessControl;
import org.carrel.launch.root.files.FileWorkerProcess;
import org.carrel.launch.root.host.Proc;
import org.carrel.launch.root.host.SessionDirectory;
import org.carrel.launch.storage.FileWorkers;

/// Tries this machine's programs with the code that the server uses. A step that fails throws the program's own
/// error message.
public record LaunchTrial(TrialHost host, LocalProcessControl control) {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final long POLL_MILLIS = 5;

    /// A program that expands variables or splits words would change this text.
    private static final String TEXT = "pa$$word ${X} it's";

    /// The file worker's request to create the folder `new`: a type, a length and two fields.
    private static final String CREATE_FOLDER = "Q\0\0\0\12folder\0new";

    /// Runs a session that prints one of its variables and one of its arguments.
    public void runSession(SessionId id, boolean ownNetwork) throws IOException, LaunchException, InterruptedException {
        String expected = TEXT + "|" + TEXT;
        String output = outputOf(id, "printf '%s|%s' \"${TEXT}\" \"$0\"", ownNetwork);
        if (!output.contains(expected))
            throw new IOException("a trial session printed \"" + output + "\" instead of \"" + expected + "\"");
    }

    /// Runs a session that looks up the name of its own uid.
    public void lookUpUser(SessionId id) throws IOException, LaunchException, InterruptedException {
        if (!outputOf(id, "id -un && echo has-a-name", false).contains("has-a-name"))
            throw new IOException("`id -un` failed in a trial session; allow Carrel to make mounts");
    }

    private String outputOf(SessionId id, String script, boolean ownNetwork)
            throws IOException, LaunchException, InterruptedException {
        SessionLeader leader = control.start(new ProcessSpec(
                id,
                TrialHost.USER,
                List.of("/bin/sh", "-c", script, TEXT),
                Map.of("TEXT", TEXT),
                "",
                Map.of(),
                new ResourceLimits(0, 0, 0),
                ownNetwork,
                true,
                Optional.empty()));
        long startNanos = System.nanoTime();
        while (Proc.isAlive(leader, leader.boot())) {
            if (System.nanoTime() - startNanos > TIMEOUT.toNanos())
                throw new IOException("a trial session did not end within " + TIMEOUT.toSeconds() + " s");
            Thread.sleep(POLL_MILLIS);
        }
        return Files.readString(SessionDirectory.of(host.directories(), id).log());
    }

    public void runFileWorker() throws IOException, LaunchException, InterruptedException {
        Path home = home();
        // The input stays open, because its end cancels the worker.
        try (PipedOutputStream request = new PipedOutputStream()) {
            PipedInputStream input = new PipedInputStream(request);
            request.write(CREATE_FOLDER.getBytes(US_ASCII));
            FileWorkerProcess.start(
                            host.uid(), OptionalInt.empty(), FileWorkers.Access.CHANGE, Map.of(Instant.EPOCH, home))
                    .relay(input, OutputStream.nullOutputStream(), () -> {});
        }
        if (!Files.isDirectory(home.resolve("new"))) throw new IOException("the file worker could not create a folder");
    }

    public void packHome() throws IOException, LaunchException, InterruptedException {
        home();
        control.userFiles().pack(TrialHost.USER, OutputStream.nullOutputStream());
    }

    private Path home() throws LaunchException, InterruptedException {
        control.userFiles().awaitHome(new HomeRequest(TrialHost.USER, Optional.empty(), true));
        return host.directories().homes().resolve(TrialHost.USER.value());
    }
}
