package org.carrel.session.agent.steps;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.carrel.domain.node.NodeEvent;
import org.carrel.domain.session.SessionId;
import org.carrel.launch.LaunchException;
import org.carrel.session.agent.state.AgentContext;

/// Waits for a file operation that a starting session needs. The operation can be slow, because a disk may have to spin
/// up or a file server may hang. In that case, this class notifies the agent, which lets other sessions start in the
/// meantime.
public record SlowFileWaiter(ExecutorService threads, AgentContext.EventSink events) {
    /// The time after which an operation is reported as slow. Most operations take less than a millisecond.
    private static final Duration SLOW_THRESHOLD = Duration.ofMillis(300);

    /// @param work the file operation, which must enforce its own timeout
    public <T> T await(SessionId id, Callable<T> work) throws LaunchException, InterruptedException {
        Future<T> future = threads.submit(work);
        try {
            return await(id, future);
        } catch (ExecutionException failed) {
            switch (failed.getCause()) {
                case LaunchException e -> throw e;
                case RuntimeException e -> throw e;
                case IOException e -> throw new LaunchException(String.valueOf(e.getMessage()), e);
                case null, default -> throw new IllegalStateException(failed);
            }
        } finally {
            future.cancel(true);
        }
    }

    private <T> T await(SessionId id, Future<T> future) throws ExecutionException, InterruptedException {
        try {
            return future.get(SLOW_THRESHOLD.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException slow) {
            events.send(new NodeEvent.AwaitsFiles(id, true));
            T result = future.get();
            events.send(new NodeEvent.AwaitsFiles(id, false));
            return result;
        }
    }
}
