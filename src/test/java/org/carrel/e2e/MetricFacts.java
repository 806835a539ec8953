package org.carrel.e2e;

import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.carrel.compatibility.InterfaceFacts;

/// The names, types and labels of Carrel's own metrics, as `/metrics` shows them.
final class MetricFacts {
    private static final Pattern TYPE = Pattern.compile("(?m)^# TYPE (carrel_\\w+) (\\w+)$");
    private static final Pattern SAMPLE = Pattern.compile("(?m)^(carrel_\\w+)\\{(.*)} ");
    private static final Pattern LABEL = Pattern.compile("(\\w+)=\"");

    private MetricFacts() {}

    static InterfaceFacts collect(ServerWithEveryFeature server) throws Exception {
        // Some metrics appear only after a session has started, ended or failed.
        Map<String, String> ben = server.token("ben", "use");
        server.startSession(ben, "broken", "ended");
        server.stopSession(ben, server.startSession(ben, "stub", "ready"));
        Map<String, String> scraper = server.token("admin", "metrics");
        // Alerts have no series until there is one. The server's failed certificate order raises a lasting alert.
        server.portal().await("/metrics", scraper, "carrel_alerts{kind=\"certificate.");
        // Sessions are counted in order, a moment after their state has changed.
        String metrics = server.portal().await("/metrics", scraper, "app=\"stub\",reason=");

        InterfaceFacts facts = new InterfaceFacts();
        TYPE.matcher(metrics).results().forEach(type -> facts.add(type.group(1), type.group(2)));
        for (Matcher sample = SAMPLE.matcher(metrics); sample.find(); )
            for (Matcher label = LABEL.matcher(sample.group(2)); label.find(); )
                facts.add(sample.group(1), "has the label " + label.group(1));
        return facts;
    }
}
