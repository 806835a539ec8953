package org.carrel.server.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.carrel.support.JavaSources;
import org.junit.jupiter.api.Test;

/// Most installations collect no metrics, so a fault that only a metric shows stays unnoticed.
class FaultMetricsTest {
    private static final Pattern FAULT_METRIC = Pattern.compile(
            "\"(carrel[._](?:[a-z]+[._])*(?:faults?|failures?|failed|errors?|lost|dropped)(?:[._][a-z]+)*)\"");
    private static final Pattern ALERT = Pattern.compile("AlertType\\s*\\.(?:error|warning)\\(\\s*\"([^\"]+)\"");

    /// For each metric, an alert that the same fault raises.
    private static final Map<String, String> ALERTS = Map.of(
            "carrel_audit_lost", "audit.entries-lost",
            "carrel_certificate_faults", "certificate.expiring",
            "carrel_certificate_order_failures", "certificate.not-renewed",
            "carrel_ledger_faults", "ledger.local-failed",
            "carrel_ledger_lost", "ledger.local-failed",
            "carrel_session_start_failures", "starts.failed",
            "carrel_settings_faults", "settings.invalid");

    @Test
    void every_metric_that_counts_faults_has_an_alert() throws IOException {
        Set<String> metrics = new TreeSet<>();
        Set<String> alerts = new TreeSet<>();
        for (Path file : JavaSources.below(JavaSources.MAIN)) {
            String source = Files.readString(file);
            FAULT_METRIC
                    .matcher(source)
                    .results()
                    .forEach(it -> metrics.add(it.group(1).replace('.', '_')));
            ALERT.matcher(source).results().forEach(it -> alerts.add(it.group(1)));
        }
        assertThat(metrics).containsExactlyInAnyOrderElementsOf(ALERTS.keySet());
        assertThat(alerts).containsAll(ALERTS.values());
    }
}
