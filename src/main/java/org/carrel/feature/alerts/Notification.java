package org.carrel.feature.alerts;

import java.time.temporal.ChronoUnit;
import org.carrel.domain.DurationFormat;

/// What administrators are told, as it is sent.
/// @param text  sentences with the next step; chat systems such as Slack and Mattermost show this field
/// @param event `node-silent` or `node-back`
public record Notification(String text, String event, String node) {
    private static final String SILENT = "node-silent";
    private static final String BACK = "node-back";

    /// In a few words.
    public String subject() {
        return "Carrel: " + node + (event.equals(SILENT) ? " is not responding" : " is responding again");
    }

    static Notification of(NodeAlarm.News news) {
        return switch (news) {
            case NodeAlarm.News.Silent(var node, var since, var sessions) ->
                new Notification(
                        "Carrel: " + node + " has not responded since " + since.truncatedTo(ChronoUnit.SECONDS)
                                + ". Sessions on that node: " + sessions
                                + ". The affected users can start new sessions on another node. If the"
                                + " unresponsive node is permanently gone, remove it from the cluster: carrel forget "
                                + node,
                        SILENT,
                        node.value());
            case NodeAlarm.News.Back(var node, var after) ->
                new Notification(
                        "Carrel: " + node + " is responding again after " + DurationFormat.words(after) + ".",
                        BACK,
                        node.value());
        };
    }
}
