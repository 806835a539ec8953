package org.carrel.tools.simulator.state;

import static org.carrel.tools.simulator.state.Violation.requireRight;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.carrel.feature.users.UserInvitations;
import org.carrel.feature.users.UserInvitations.Found;
import org.carrel.tools.simulator.state.Model.Carrier;
import org.carrel.tools.simulator.state.Model.Event;

/// Administrators issue invitation links for one group, and revoke all of them.
final class ClassLinks implements Feature {
    private static final String GROUP = "class";
    private static final String REVOKED = "links revoked";

    private final Cluster cluster;
    private final Model model;
    private final List<Link> links = new ArrayList<>();

    private record Link(String label, String code, Event issued) {}

    ClassLinks(Cluster cluster) {
        this.cluster = cluster;
        this.model = cluster.model;
    }

    @Override
    public void act(Node node) throws IOException {
        if (cluster.oneIn(2)) {
            String label = "link " + cluster.nextNumber();
            cluster.log(node, "issues " + label);
            String code = node.invitations
                    .into(GROUP, UserInvitations.PLACES_MOST, Duration.ofDays(7))
                    .code();
            links.add(new Link(label, code, model.add(node, carrier(node), label, "")));
        } else {
            cluster.log(node, "revokes all links");
            node.invitations.end(GROUP);
            model.add(node, carrier(node), REVOKED, "");
        }
    }

    private static Carrier carrier(Node node) {
        return new Carrier(
                "group-invitations",
                node.auth.groupInvitations().records().all().keySet().iterator().next());
    }

    @Override
    public void check(Node node) {
        if (!node.isGateway) return;
        for (Link link : links) {
            List<Event> missed = model.events(node, REVOKED).stream()
                    .filter(revocation -> !link.issued().saw(revocation))
                    .toList();
            boolean mustEnd = missed.stream().anyMatch(revocation -> revocation.saw(link.issued()));
            // The nodes' clocks decide between a link and a concurrent revocation.
            if (mustEnd || missed.isEmpty())
                requireRight(node.invitations.find(link.code()) instanceof Found.Open, !mustEnd, node, link.label());
        }
    }
}
