package org.carrel.e2e;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.carrel.e2e.MeteredCarrel.Cost;
import org.carrel.e2e.MeteredCarrel.Size;
import org.carrel.support.Needs;
import org.carrel.support.tier.LongScenario;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The scenario `growth`: prints the table "Cost as work grows" of docs/benchmarks.md. The parameter `growth` is `all`
/// or a list of rows, such as `pages,nodes`. Each row starts its own processes and warms them up with its smallest
/// workload before it measures them.
@Needs({Needs.Thing.ROOT, Needs.Thing.PERL})
@LongScenario("growth")
class GrowthTest {
    /// The measurement window, during which the samples of each other node are fetched once.
    private static final Duration WINDOW = Duration.ofSeconds(10);

    private static final Duration WARM_UP = Duration.ofSeconds(1);

    @TempDir
    Path directory;

    @Test
    void all_work_is_done_and_its_cost_is_printed() throws Exception {
        System.out.println("| work | n | CPU, ms | allocated, MB | sent, kB |");
        for (ScalingWorkload row : rows(System.getProperty("carrel.growth"))) measure(row);
    }

    private static List<ScalingWorkload> rows(String wanted) {
        if (wanted.equals("all")) return List.of(ScalingWorkload.values());
        return Stream.of(wanted.toUpperCase(Locale.ROOT).split(","))
                .map(ScalingWorkload::valueOf)
                .toList();
    }

    private void measure(ScalingWorkload row) throws Exception {
        Map<Size, List<Integer>> programs =
                row.sizes.stream().collect(Collectors.groupingBy(row::size, LinkedHashMap::new, Collectors.toList()));
        List<Cost> costs = new ArrayList<>();
        for (Map.Entry<Size, List<Integer>> program : programs.entrySet())
            try (MeteredCarrel at = new MeteredCarrel(Files.createTempDirectory(directory, "c"), program.getKey())) {
                row.cost(at, row.sizes.getFirst(), WARM_UP);
                for (int n : program.getValue()) {
                    costs.add(row.cost(at, n, WINDOW));
                    print(row, n, costs.getLast(), costs.getFirst());
                }
            }
    }

    private static void print(ScalingWorkload row, int n, Cost cost, Cost first) {
        System.out.printf(
                Locale.ROOT,
                "| %s | %,d (%dx) | %,.0f (%.1fx) | %,.1f (%.1fx) | %,.0f (%.1fx) |%n",
                row.name().toLowerCase(Locale.ROOT),
                n,
                n / row.sizes.getFirst(),
                cost.cpuNanos() / 1e6,
                cost.cpuNanos() / first.cpuNanos(),
                cost.allocatedBytes() / 1e6,
                cost.allocatedBytes() / first.allocatedBytes(),
                cost.sentBytes() / 1e3,
                cost.sentBytes() / first.sentBytes());
    }
}
