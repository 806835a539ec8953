package org.carrel;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.net.ServerSocket;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.List;
import java.util.Timer;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.carrel.base.Loop;
import org.carrel.base.Threads;
import org.junit.jupiter.api.Test;

class HandwrittenLoopsTest {
    @Test
    void finds_each_way_to_repeat_work_and_ignores_bounded_waits() throws IOException {
        try (InputStream samples = getClass().getResourceAsStream("HandwrittenLoopsTest$Samples.class")) {
            assertThat(HandwrittenLoops.in(List.of(ClassFile.of().parse(samples.readAllBytes()))))
                    .map(method -> method.split("\\.")[1])
                    .containsExactlyInAnyOrder(
                            "scheduler",
                            "timer",
                            "fixedRate",
                            "inLambda",
                            "awaitForever",
                            "accept",
                            "poll",
                            "run",
                            "listen",
                            "keepOpen");
        }
    }

    /// Only the bytecode of these methods is used.
    static final class Samples implements Runnable {
        volatile boolean isClosed;

        void scheduler() {
            Executors.newScheduledThreadPool(1);
        }

        void timer() {
            new Timer().cancel();
        }

        void fixedRate(ScheduledExecutorService shared) {
            shared.scheduleAtFixedRate(() -> {}, 1, 1, TimeUnit.SECONDS);
            shared.scheduleAtFixedRate(this::pause, 1, 1, TimeUnit.SECONDS);
        }

        void emptyTask(ScheduledExecutorService shared) {
            shared.scheduleAtFixedRate(() -> {}, 1, 1, TimeUnit.SECONDS);
        }

        void serve(SocketChannel connection) throws IOException {
            try (connection) {
                while (true) pause();
            }
        }

        void keepOpen(SocketChannel connection) {
            while (true) pause();
        }

        void listen(ServerSocketChannel listener) throws IOException {
            try (listener) {
                while (true) listener.accept().close();
            }
        }

        void inLambda() {
            Threads.start("sample", () -> {
                do Thread.sleep(1);
                while (!isClosed);
            });
        }

        void awaitForever(BlockingQueue<Runnable> queue) throws InterruptedException {
            while (true) queue.take().run();
        }

        void open(Executor threads, ServerSocket listener) {
            threads.execute(() -> accept(listener));
            Thread.startVirtualThread(this::poll);
        }

        void accept(ServerSocket listener) {
            try {
                while (!isClosed) listener.accept().close();
            } catch (IOException e) {
                isClosed = true;
            }
        }

        void poll() {
            while (!isClosed) pause();
        }

        void pause() {
            LockSupport.parkNanos(1);
        }

        @Override
        public void run() {
            while (!isClosed) LockSupport.park();
        }

        void allowed(List<Duration> pauses) throws InterruptedException {
            while (!isClosed) Thread.sleep(1);
            Loop.every("sample", Duration.ofSeconds(5), this::pause).start();
            Threads.start("sample", () -> {
                for (Duration pause : pauses) Thread.sleep(pause);
            });
        }
    }
}
