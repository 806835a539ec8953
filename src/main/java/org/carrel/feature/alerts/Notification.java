package org.carrel.feature.alerts;

import java.time.temporal.ChronoUnit;
import java.util.Map;
import org.carrel.domain.DurationFormat;

/// A message to administrators, in the form in which it is sent.
/// @param subject the subject of an email
/// @param text the description and the next step; chat systems such as Slack and Mattermost show this field
/// @param event `node-silent`, `node-back`, `alerts` or `alerts-resolved`
/// @param details further fields for a webhook that receives JSON
record Notification(String subject, String text, String event, String node, Map<String, ?> details) {
    private static final String NODE_DOWN = "node-silent";
    private static final String NODE_RECOVERED = "node-back";

    static Notification of(NodeOutageDetector.Event change) {
        return switch (change) {
            case NodeOutageDetector.Event.Down(var node, var since, var sessions) ->
                new Notification(
                        "Carrel: " + node + " is not responding",
                        "Carrel: " + node + " has not responded since " + since.truncatedTo(ChronoUnit.SECONDS)
                                + ". Sessions on that node: " + sessions
                                + ". The affected users can start new sessions on another node. If the"
                                + " unresponsive node is permanently gone, remove it from the cluster: carrel forget "
                                + node,
                        NODE_DOWN,
                        node.value(),
                        Map.of());
            case NodeOutageDetector.Event.Recovered(var node, var after) ->
                new Notification(
                        "Carrel: " + node + " is responding again",
                        "Carrel: " + node + " is responding again after " + DurationFormat.format(after) + ".",
                        NODE_RECOVERED,
                        node.value(),
                        Map.of());
        };
    }
}
