package org.carrel.server.health;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.carrel.base.Alert;
import org.carrel.base.AlertSource;
import org.carrel.base.AlertType;
import org.carrel.cluster.Nodes;
import org.carrel.cluster.view.Views;
import org.carrel.domain.machine.ClockReading;
import org.carrel.domain.machine.ClockReading.Skew;
import org.carrel.domain.machine.NodeName;

/// Reports the nodes whose clocks differ from this node's. Nodes that do not respond are ignored.
public record ClockSkewAlerts(Views views, Nodes nodes, Supplier<ClockReading> localClock) implements AlertSource {
    private static final AlertType INTERNAL_SKEW = AlertType.warning(
                    "clock.internal-skew",
                    "the time that Carrel uses on {node} is {seconds} seconds {direction}"
                            + " this node's clock, although the system clocks agree",
                    "Carrel reads the system clock only at startup. If you corrected the clock of a"
                            + " node, run this command on that node: systemctl reload carrel")
            .clusterWide();
    private static final AlertType SYSTEM_SKEW = AlertType.warning(
                    "clock.system-skew",
                    "the clock of {node} is {seconds} seconds {direction} this node's clock",
                    "synchronize the clocks of all nodes, for example with `timedatectl set-ntp true`. Then,"
                            + " on the node whose clock was wrong, run: systemctl reload carrel")
            .clusterWide();

    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    @Override
    public Cost cost() {
        return Cost.CALLS_NODES;
    }

    @Override
    public List<Alert> activeAlerts() {
        List<Alert> alerts = new ArrayList<>();
        try {
            nodes.listedIn(views.current(), TIMEOUT, node -> {
                        ClockReading before = localClock.get();
                        return node.clock().skewFrom(before, localClock.get());
                    })
                    .answers()
                    .forEach((node, skew) -> skew.ifPresent(it -> alerts.add(alert(node, it))));
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
        }
        return alerts;
    }

    private static Alert alert(NodeName node, Skew skew) {
        AlertType type = skew.onlyInternal() ? INTERNAL_SKEW : SYSTEM_SKEW;
        long seconds = Math.round(skew.offset().toMillis() / 1000.0);
        return type.with(
                "node",
                node,
                "offset",
                (seconds > 0 ? "+" : "") + seconds,
                "seconds",
                Math.abs(seconds),
                "direction",
                skew.offset().isNegative() ? "behind" : "ahead of");
    }
}
