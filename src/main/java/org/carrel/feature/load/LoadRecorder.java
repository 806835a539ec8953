package org.carrel.feature.load;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.carrel.base.Loop;
import org.carrel.base.file.FileTimeouts;
import org.carrel.cluster.view.MachineReading;
import org.carrel.cluster.view.NodeFacts;
import org.carrel.cluster.view.Views;
import org.carrel.launch.HostCpuSampler;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Samples this machine once a minute, and saves the store once in each interval.
final class LoadRecorder implements LoadSource, AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(LoadRecorder.class);
    private static final Duration SAMPLE_INTERVAL = Duration.ofMinutes(1);
    /// Over a shorter time, the CPU usage would show false peaks.
    private static final Duration MIN_CPU_WINDOW = Duration.ofSeconds(20);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(1);

    private final LoadStore store;
    private final Views agent;
    private final Map<Metric, Path> disks;
    private final InstantSource clock;
    private final HostCpuSampler cpu = new HostCpuSampler();
    private final FileTimeouts fileTimeouts = new FileTimeouts();
    private final Map<Metric, Long> freeBytes = new ConcurrentHashMap<>();
    private final Loop loop = Loop.every("load-history", SAMPLE_INTERVAL, this::sample);
    private @Nullable Instant previousSample;
    private volatile boolean hasLoggedFailure;

    private record DiskSpace(long usedBytes, long freeBytes) {}

    /// @param disks a directory on each disk to measure
    LoadRecorder(LoadStore store, Views agent, Map<Metric, Path> disks, InstantSource clock) {
        this.store = store;
        this.agent = agent;
        this.disks = disks;
        this.clock = clock;
    }

    void start() {
        loop.start();
    }

    void sample() throws InterruptedException {
        Instant now = clock.instant();
        for (NodeFacts facts : agent.current().nodes()) {
            store.add(now, Metric.SESSIONS, facts.sessions().inUse());
            MachineReading machine = facts.machine();
            addPercent(now, Metric.MEMORY, machine.memoryUsedBytes(), machine.memoryTotalBytes());
        }
        sampleCpu(now);
        for (var disk : disks.entrySet()) sampleDisk(now, disk.getKey(), disk.getValue());
        if (previousSample == null || LoadStore.intervalOf(previousSample) != LoadStore.intervalOf(now)) save();
        previousSample = now;
    }

    /// The agent's own CPU reading covers only a part of the minute, and would miss peaks.
    private void sampleCpu(Instant now) {
        try {
            double percent = cpu.percent(Files.readString(Path.of("/proc/stat")));
            if (previousSample != null && now.isAfter(previousSample.plus(MIN_CPU_WINDOW)))
                store.add(now, Metric.CPU, percent);
        } catch (IOException | NumberFormatException e) {
            log.debug("could not measure the CPU usage cause={}", e.toString());
        }
    }

    /// Like `df`, this ignores the blocks that are reserved for root, so that 100 % means full.
    private void sampleDisk(Instant now, Metric metric, Path directory) throws InterruptedException {
        try {
            DiskSpace space = fileTimeouts.run(directory, FileTimeouts.HANG_THRESHOLD, () -> {
                // `Files.getFileStore` would parse the list of all mounts each time.
                File disk = directory.toFile();
                long total = disk.getTotalSpace();
                if (total == 0) throw new IOException("the size of the disk is unknown");
                return new DiskSpace(total - disk.getFreeSpace(), disk.getUsableSpace());
            });
            addPercent(now, metric, space.usedBytes(), (double) space.usedBytes() + space.freeBytes());
            freeBytes.put(metric, space.freeBytes());
        } catch (IOException e) {
            freeBytes.remove(metric);
            log.debug("could not measure a disk directory={} cause={}", directory, e.toString());
        }
    }

    private void addPercent(Instant now, Metric metric, double used, double total) {
        if (total > 0) store.add(now, metric, Math.clamp(100 * used / total, 0, 100));
    }

    private void save() {
        try {
            store.save();
            hasLoggedFailure = false;
        } catch (IOException e) {
            if (!hasLoggedFailure) log.warn("could not save the load history cause={}", e.toString());
            hasLoggedFailure = true;
        }
    }

    @Override
    public LoadHistory read(LoadQuery query) {
        return new Downsampler(store, query, LoadStore.intervalOf(clock.instant())).history(freeBytes);
    }

    @Override
    public void close() {
        loop.close(CLOSE_TIMEOUT);
        save();
    }
}
