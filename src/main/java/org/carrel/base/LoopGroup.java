package org.carrel.base;

import java.util.ArrayList;
import java.util.List;

/// Loops that normally end by themselves, such as one for each build. Closing the group stops those that remain.
public final class LoopGroup implements AutoCloseable {
    private final List<Loop> loops = new ArrayList<>();
    private boolean isClosed;

    public synchronized void start(Loop loop) {
        loops.removeIf(Loop::isClosed);
        if (isClosed) loop.stop();
        else loops.add(loop.start());
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        loops.forEach(Loop::stop);
    }
}
