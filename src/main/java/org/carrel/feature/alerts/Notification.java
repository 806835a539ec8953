package org.carrel.feature.alerts;

import java.time.temporal.ChronoUnit;
import org.carrel.domain.DurationFormat;

/// A message to administrators, in the form in which it is sent.
/// @param text the description and the next step; chat systems such as Slack and Mattermost show this field
/// @param event `node-silent` or `node-back`
public record Notification(String text, String event, String node) {
    private static final String NODE_DOWN = "node-silent";
    private static final String NODE_RECOVERED = "node-back";

    /// Returns a short summary for use as an email subject.
    public String subject() {
        return "Carrel: " + node + (event.equals(NODE_DOWN) ? " is not responding" : " is responding again");
    }

    static Notification of(NodeOutageDetector.Event change) {
        return switch (change) {
            case NodeOutageDetector.Event.Down(var node, var since, var sessions) ->
                new Notification(
                        "Carrel: " + node + " has not responded since " + since.truncatedTo(ChronoUnit.SECONDS)
                                + ". Sessions on that node: " + sessions
                                + ". The affected users can start new sessions on another node. If the"
                                + " unresponsive node is permanently gone, remove it from the cluster: carrel forget "
                                + node,
                        NODE_DOWN,
                        node.value());
            case NodeOutageDetector.Event.Recovered(var node, var after) ->
                new Notification(
                        "Carrel: " + node + " is responding again after " + DurationFormat.format(after) + ".",
                        NODE_RECOVERED,
                        node.value());
        };
    }
}
