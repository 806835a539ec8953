package org.carrel.launch.process;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import org.carrel.base.Loop;
import org.carrel.base.Trigger;
import org.carrel.base.file.FileTimeouts;
import org.carrel.launch.protocol.StarterMessages.Request;
import org.carrel.launch.protocol.StarterMessages.Response;
import org.carrel.launch.root.processes.RSessions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Asks an unused privileged starter to exit, which frees all of its memory (docs/adr/0009).
final class StarterSleep implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(StarterSleep.class);
    static final Duration MIN_DELAY = Duration.ofSeconds(20);
    static final Duration MAX_DELAY = Duration.ofMinutes(10);

    private final StarterState state;
    private final Path homes;
    /// Requests on this connection neither wake the starter nor count as use.
    private final StarterConnection starter;
    private final FileTimeouts timeouts = new FileTimeouts();
    private final Loop loop = Loop.of("starter-sleep", MIN_DELAY, this::sleepIfUnused);
    private Duration delay = MIN_DELAY;

    private StarterSleep(Path socket, StarterState state, Path homes) {
        this.state = state;
        this.homes = homes;
        this.starter = new StarterConnection(socket);
    }

    static StarterSleep start(Path socket, StarterState state, Path homes) {
        StarterSleep sleep = new StarterSleep(socket, state, homes);
        sleep.loop.startAfter(Trigger.pause(MIN_DELAY));
        return sleep;
    }

    StarterState state() {
        return state;
    }

    private Trigger sleepIfUnused() throws InterruptedException {
        Duration left = delay.minus(state.idleTime());
        if (left.isPositive()) return Trigger.pause(left);
        long startNanos = System.nanoTime();
        if (!RSessions.mayExist()) trySleep(delay);
        return Trigger.event(() -> {
            state.awaitAwake();
            delay = nextDelay(delay, Duration.ofNanos(System.nanoTime() - startNanos));
            Thread.sleep(delay);
        });
    }

    /// Doubles the delay after a refusal or a short sleep, so that a frequent caller keeps the starter awake instead of
    /// starting a JVM each time.
    static Duration nextDelay(Duration delay, Duration slept) {
        if (slept.compareTo(MAX_DELAY) >= 0) return MIN_DELAY;
        return Collections.min(List.of(delay.multipliedBy(2), MAX_DELAY));
    }

    /// @return whether the starter is exiting
    boolean trySleep(Duration minIdleTime) throws InterruptedException {
        try {
            if (!agreesTo(new Request.PrepareSleep())) return false;
            HomesListing listing = HomesListing.read(homes, new StarterUserFiles(starter), timeouts);
            return state.startSleep(minIdleTime, listing) && exitOrCancel();
        } catch (IOException e) {
            log.debug("could not put the privileged starter to sleep reason={}", e.toString());
            return false;
        }
    }

    /// Only the attempt that started a sleep may cancel it. Otherwise clients could connect to an exiting starter.
    private boolean exitOrCancel() throws IOException {
        boolean isExiting = false;
        try {
            isExiting = agreesTo(new Request.Sleep());
            return isExiting;
        } finally {
            if (!isExiting) state.cancelSleep();
        }
    }

    private boolean agreesTo(Request request) throws IOException {
        return starter.exchange(request) instanceof Response.Done;
    }

    @Override
    public void close() {
        loop.stop();
    }
}
