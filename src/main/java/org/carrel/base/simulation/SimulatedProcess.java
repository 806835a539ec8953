package org.carrel.base.simulation;

import java.util.ArrayDeque;
import java.util.Deque;

/// A simulated process that can run, pause, crash and restart. A crash discards its pending work. Events that arrive
/// during a pause are queued.
public final class SimulatedProcess {
    private final SimulationScheduler scheduler;
    private final Deque<Runnable> backlog = new ArrayDeque<>();
    private boolean up;
    private boolean paused;
    private long starts;

    public SimulatedProcess(SimulationScheduler scheduler) {
        this.scheduler = scheduler;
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
        if (!isRunning()) return;
        paused = true;
        long start = starts;
        scheduler.scheduleAfter(time, () -> {
            if (starts == start) resume();
        });
    }

    public void resume() {
        paused = false;
        while (up && !paused && !backlog.isEmpty()) backlog.remove().run();
    }

    /// Returns whether the process is up and not paused.
    public boolean isRunning() {
        return up && !paused;
    }

    public boolean isUp() {
        return up;
    }

    /// Delivers an external event. The event is lost if the process is down.
    public void receive(Runnable action) {
        if (!up) return;
        if (paused) backlog.add(action);
        else action.run();
    }

    /// Schedules a task of this process. The task is discarded if the process crashes first.
    public void scheduleAfter(long delay, Runnable action) {
        long start = starts;
        scheduler.scheduleAfter(delay, () -> {
            if (starts == start) receive(action);
        });
    }
}
