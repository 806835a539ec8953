package org.carrel.base.simulation;

import java.util.ArrayDeque;
import java.util.Deque;

/// The life of one process: it runs, stands still, dies and starts again. What it had in hand dies with it; what comes
/// while it stands still waits.
public final class Life {
    private final Agenda agenda;
    private final Deque<Runnable> backlog = new ArrayDeque<>();
    private boolean up;
    private boolean paused;
    private long starts;

    public Life(Agenda agenda) {
        this.agenda = agenda;
    }

    public void start() {
        up = true;
        paused = false;
        starts++;
    }

    public void kill() {
        up = false;
        backlog.clear();
    }

    public void pause(long time) {
        if (!runs()) return;
        paused = true;
        long start = starts;
        agenda.in(time, () -> {
            if (starts == start) resume();
        });
    }

    public void resume() {
        paused = false;
        while (up && !paused && !backlog.isEmpty()) backlog.remove().run();
    }

    /// Is up and not standing still.
    public boolean runs() {
        return up && !paused;
    }

    public boolean isUp() {
        return up;
    }

    /// Something from outside; lost on a dead process.
    public void receive(Runnable what) {
        if (!up) return;
        if (paused) backlog.add(what);
        else what.run();
    }

    /// Something of its own, later; dies with it.
    public void in(long delay, Runnable what) {
        long start = starts;
        agenda.in(delay, () -> {
            if (starts == start) receive(what);
        });
    }
}
