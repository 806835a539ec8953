package org.carrel.tools.simulator.state;

import static org.carrel.tools.simulator.state.StateInvariantViolation.requireRight;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.carrel.feature.users.UserInvitations;
import org.carrel.feature.users.UserInvitations.Status;
import org.carrel.tools.simulator.state.StateReferenceModel.Carrier;
import org.carrel.tools.simulator.state.StateReferenceModel.Event;

/// Simulates administrators who issue invitation links for one group and revoke all of the links.
final class ClassLinksSimulation implements SimulatedFeature {
    private static final String GROUP = "class";
    private static final String REVOKED = "links revoked";

    private final StateSimulationCluster cluster;
    private final StateReferenceModel model;
    private final List<Link> links = new ArrayList<>();

    private record Link(String label, String code, Event issued) {}

    ClassLinksSimulation(StateSimulationCluster cluster) {
        this.cluster = cluster;
        this.model = cluster.model;
    }

    @Override
    public void act(StateSimulationNode node) throws IOException {
        if (cluster.oneIn(2)) {
            String label = "link " + cluster.nextNumber();
            cluster.log(node, "issues " + label);
            String code = node.invitations
                    .createForGroup(GROUP, UserInvitations.MAX_PLACES, Duration.ofDays(7))
                    .code();
            links.add(new Link(label, code, model.add(node, carrier(node), label, "")));
        } else {
            cluster.log(node, "revokes all links");
            node.invitations.revokeGroupLinks(GROUP);
            model.add(node, carrier(node), REVOKED, "");
        }
    }

    private static Carrier carrier(StateSimulationNode node) {
        return new Carrier(
                "group-invitations",
                node.auth.groupInvitations().records().all().keySet().iterator().next());
    }

    @Override
    public void check(StateSimulationNode node) {
        if (!node.isGateway) return;
        for (Link link : links) {
            List<Event> missed = model.events(node, REVOKED).stream()
                    .filter(revocation -> !link.issued().saw(revocation))
                    .toList();
            boolean mustEnd = missed.stream().anyMatch(revocation -> revocation.saw(link.issued()));
            // The nodes' clocks decide between a link and a concurrent revocation.
            if (mustEnd || missed.isEmpty())
                requireRight(node.invitations.find(link.code()) instanceof Status.Valid, !mustEnd, node, link.label());
        }
    }
}
