package org.carrel.feature.slurm;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.carrel.launch.LaunchException;
import org.carrel.launch.protocol.SlurmCommand.Query;

/// Runs the queries about what the cluster offers, and splits their output.
@FunctionalInterface
interface SlurmQueries {
    String text(Query query) throws IOException, LaunchException, InterruptedException;

    default List<List<String>> table(Query query, int columns)
            throws IOException, LaunchException, InterruptedException {
        List<List<String>> rows = text(query)
                .lines()
                .filter(line -> !line.isBlank())
                .map(line -> List.of(line.split("\\|", -1)))
                .toList();
        if (rows.stream().anyMatch(row -> row.size() != columns))
            throw new IOException("the output of " + query.argv("").getFirst() + " has an unknown format");
        return rows;
    }

    default Map<String, String> configuration() throws IOException, LaunchException, InterruptedException {
        return pairs(text(Query.CONFIGURATION), "\n");
    }

    /// Parses items of the form `KEY=VALUE`, and omits those that Slurm shows as unset.
    static Map<String, String> pairs(String text, String separator) {
        Map<String, String> pairs = new HashMap<>();
        for (String item : text.split(separator, -1)) {
            String[] pair = item.split("=", 2);
            if (pair.length == 2 && !pair[1].strip().matches("\\(null\\)|N/A|"))
                pairs.putIfAbsent(pair[0].strip(), pair[1].strip());
        }
        return pairs;
    }

    static List<String> list(String text) {
        return text.isEmpty() ? List.of() : List.of(text.split(","));
    }
}
