package org.carrel.server.health;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.carrel.base.Alert;
import org.carrel.base.AlertSource;
import org.carrel.base.AlertType;
import org.carrel.cluster.Nodes;
import org.carrel.cluster.view.Views;
import org.carrel.config.SettingsDigests;
import org.carrel.domain.machine.NodeName;
import org.carrel.peer.rpc.NodeCall;
import org.carrel.peer.rpc.NodeProtocol;
import org.jspecify.annotations.Nullable;

/// Reports nodes whose shared settings or apps differ from this gateway's, in a cluster that uses no revisions. Nodes
/// that run another version are skipped.
public record SettingsMismatchAlerts(NodeName self, Views views, Nodes nodes) implements AlertSource {
    private static final AlertType MISMATCH = AlertType.warning(
                    "settings-differ.nodes",
                    "the settings or apps on {node} differ from those on this node: {keys}",
                    "run `sudo carrel apply` on the machine that has the right files, or copy these files to"
                            + " every node. If the difference is intended, set `cluster.allow-differences: true` on the node"
                            + " that differs")
            .clusterWide();

    private static final Duration TIMEOUT = Duration.ofSeconds(3);
    private static final NodeCall<SummaryRequest, SummaryResponse> CALL = new NodeCall<>(
            "/v1/settings-digests",
            NodeCall.GATEWAYS,
            NodeCall.ANY,
            SummaryRequest.class,
            SummaryResponse.class,
            (server, _, _) ->
                    new SummaryResponse(server.api(Summaries.class).summarize().orElse(null)));

    /// Provides a node's digests, or empty if the node has nothing to compare.
    public interface Summaries {
        Optional<SettingsDigests.Summary> summarize() throws IOException, InterruptedException;
    }

    record SummaryRequest() {}

    record SummaryResponse(SettingsDigests.@Nullable Summary summary) {}

    public static void addTo(NodeProtocol protocol) {
        protocol.add(CALL);
        protocol.addClient(
                Summaries.class,
                "settings digests",
                node -> () -> Optional.ofNullable(
                        node.call(CALL, new SummaryRequest(), TIMEOUT).summary()));
    }

    @Override
    public Cost cost() {
        return Cost.CALLS_NODES;
    }

    @Override
    public List<Alert> activeAlerts() {
        if (views.current().others().isEmpty()) return List.of();
        List<Alert> alerts = new ArrayList<>();
        try {
            var responses = nodes.listedIn(
                            views.current(),
                            TIMEOUT,
                            node -> node.api(Summaries.class).summarize())
                    .answers();
            responses
                    .getOrDefault(self, Optional.empty())
                    .ifPresent(local -> responses.forEach((node, remote) -> remote.map(local::differences)
                            .filter(keys -> !keys.isEmpty())
                            .ifPresent(keys -> alerts.add(alert(node, keys)))));
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
        }
        return alerts.stream().limit(MAX_ALERTS).toList();
    }

    private static Alert alert(NodeName node, List<String> keys) {
        return MISMATCH.with("node", node, "keys", SettingsDigests.list(keys));
    }
}
