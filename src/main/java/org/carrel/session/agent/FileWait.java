package org.carrel.session.agent;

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

/// Waits for the files that a start needs. Their disk may have to wake, or hang with its file server: others start
/// meanwhile.
record FileWait(ExecutorService threads, AgentParts.Reports reports) {
    /// Most answer in less than a millisecond.
    private static final Duration QUICK = Duration.ofMillis(300);

    /// @param work with a deadline of its own
    <T> T await(SessionId id, Callable<T> work) throws LaunchException, InterruptedException {
        Future<T> answer = threads.submit(work);
        try {
            return await(id, answer);
        } catch (ExecutionException failed) {
            switch (failed.getCause()) {
                case LaunchException e -> throw e;
                case RuntimeException e -> throw e;
                case IOException e -> throw new LaunchException(String.valueOf(e.getMessage()), e);
                case null, default -> throw new IllegalStateException(failed);
            }
        } finally {
            answer.cancel(true);
        }
    }

    private <T> T await(SessionId id, Future<T> answer) throws ExecutionException, InterruptedException {
        try {
            return answer.get(QUICK.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException slow) {
            reports.tell(new NodeEvent.AwaitsFiles(id, true));
            T result = answer.get();
            reports.tell(new NodeEvent.AwaitsFiles(id, false));
            return result;
        }
    }
}
