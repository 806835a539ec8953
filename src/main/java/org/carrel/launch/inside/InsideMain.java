package org.carrel.launch.inside;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.Security;
import java.time.Duration;
import java.util.List;

/// The entry point of `carrel inside session`. `Submission` describes the command line.
public final class InsideMain {
    /// How long an app may take to finish when its session has no node any more.
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(20);
    /// How long to wait for the node if the engine is ending the pod or job.
    private static final Duration TERMINATED_REPORT_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration LAST_RESPONSES_TIMEOUT = Duration.ofSeconds(1);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    private final AppReports reports = new AppReports();
    private volatile boolean isTerminated;

    private InsideMain() {}

    public static void main(String[] args) throws InterruptedException {
        int status;
        try {
            status = new InsideMain().run(InsideArguments.parse(List.of(args)));
        } catch (IllegalArgumentException e) {
            System.err.println("carrel: " + e.getMessage() + "\n" + InsideArguments.USAGE);
            status = 2;
        } catch (IOException e) {
            System.err.println("carrel: could not start the session: " + e);
            status = 1;
        }
        // After TERM, the JVM is already shutting down, and only `halt` can still set the exit status.
        Runtime.getRuntime().halt(status);
    }

    private int run(InsideArguments arguments) throws IOException, InterruptedException {
        InsideCredentials credentials = InsideCredentials.parse(Files.readString(arguments.credentials()));
        // The app starts first, so that its startup overlaps with the setup of TLS.
        SupervisedApp app = arguments.command().isEmpty()
                ? SiblingApp.await(credentials.orphanTimeout())
                : ChildApp.start(arguments.command(), credentials.session(), reports);
        forwardTermination(app.processes());

        Security.setProperty("networkaddress.cache.ttl", "0");
        Security.setProperty("networkaddress.cache.negative.ttl", "0");
        AppStreams streams = new AppStreams(arguments.app());
        InsideFiles files = new InsideFiles(arguments.directory());
        Thread control = InsideTask.start("control", () -> {
            switch (new ControlClient(credentials, app.processes(), reports, streams, files).run()) {
                case EXIT_RECORDED -> {}
                case DISOWNED -> stop(app, "Carrel has ended this session or does not know it");
                case ORPHANED -> stop(app, "Carrel was unreachable for longer than inside.orphan-timeout");
            }
        });
        InsideTask.start("listening", () -> {
            streams.awaitListening();
            reports.reportListening();
        });

        int status = app.awaitExit();
        streams.awaitIdle(LAST_RESPONSES_TIMEOUT);
        reports.reportExit(status, isTerminated);
        awaitReport(control, credentials.reportTimeout());
        // The engine keeps this output, which may be the only explanation of a failure.
        System.err.writeBytes(reports.unsent());
        System.err.flush();
        keepUndelivered(arguments.directory());
        return status == InsideFrame.UNKNOWN_STATUS ? 0 : status;
    }

    /// Slurm keeps no output, so its batch script saves this file for a user's job.
    private void keepUndelivered(Path directory) {
        byte[] output = reports.unsent();
        try {
            if (output.length > 0) Files.write(directory.resolve(".undelivered"), output);
        } catch (IOException e) {
            System.err.println("carrel: could not save the undelivered output: " + e);
        }
    }

    /// Passes TERM on to the app, and keeps serving until the app exits. The engine sends KILL if that takes too long.
    private void forwardTermination(AppProcesses processes) {
        Thread main = Thread.currentThread();
        InsideTask hook = () -> {
            isTerminated = true;
            processes.terminate();
            main.join();
        };
        Runtime.getRuntime().addShutdownHook(new Thread(hook::runUntilClosed));
    }

    private static void stop(SupervisedApp app, String reason) throws InterruptedException {
        if (app.processes().isEmpty()) return;
        System.err.println("carrel: stopping the app, because " + reason);
        app.processes().stop(STOP_TIMEOUT);
    }

    private void awaitReport(Thread control, Duration timeout) throws InterruptedException {
        long startNanos = System.nanoTime();
        while (!control.join(POLL_INTERVAL)) {
            long waited = System.nanoTime() - startNanos;
            if (waited > timeout.toNanos() || (isTerminated && waited > TERMINATED_REPORT_TIMEOUT.toNanos())) return;
        }
    }
}
