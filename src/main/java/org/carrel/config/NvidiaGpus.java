package org.carrel.config;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Lists the GPUs that the NVIDIA driver has detected, by UUID. A GPU keeps its UUID even if another GPU in the machine
/// fails. NVIDIA's tools, CUDA and container engines all accept UUIDs. Source: NVIDIA driver README, "/proc Interface".
/// @param directory the driver's directory, which has one subdirectory for each GPU
public record NvidiaGpus(Path directory) {
    /// The maximum number of GPUs in one machine.
    public static final int MAX_GPUS = 64;

    private static final String UUID = "GPU UUID:";
    /// If no program has used a GPU since boot, the driver prints this character in place of the digits of its
    /// UUID.
    private static final String UNKNOWN = "?";

    public static NvidiaGpus ofThisMachine() {
        return new NvidiaGpus(Path.of("/proc/driver/nvidia/gpus"));
    }

    int count() {
        return detectUuids().size();
    }

    /// Returns the GPUs' UUIDs, or their indexes in slot order if the driver does not know enough UUIDs.
    /// @param count the number of GPUs that sessions may use
    public List<String> names(int count) {
        List<String> found = detectUuids();
        return found.size() >= count && found.stream().noneMatch(name -> name.contains(UNKNOWN))
                ? found.subList(0, count)
                : IntStream.range(0, count).mapToObj(Integer::toString).toList();
    }

    private List<String> detectUuids() {
        try (Stream<Path> all = Files.list(directory)) {
            return all.sorted()
                    .limit(MAX_GPUS)
                    .flatMap(gpu -> uuid(gpu).stream())
                    .toList();
        } catch (IOException | UncheckedIOException none) {
            return List.of();
        }
    }

    private static Optional<String> uuid(Path gpu) {
        try (Stream<String> lines = Files.lines(gpu.resolve("information"))) {
            return lines.filter(line -> line.startsWith(UUID))
                    .map(line -> line.substring(UUID.length()).strip())
                    .findFirst();
        } catch (IOException | UncheckedIOException unreadable) {
            return Optional.empty();
        }
    }
}
