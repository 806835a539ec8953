package org.carrel.web.rest;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.carrel.cluster.NodeRevocationService;
import org.carrel.domain.machine.NodeId;
import org.carrel.support.FakeAgent;

/// An in-memory list of revoked nodes that needs no cluster.
public final class FakeRevokedNodes implements NodeRevocationService {
    volatile boolean hasKey = true;
    private final List<RevokedNode> revoked = new ArrayList<>();

    @Override
    public synchronized List<RevokedNode> present() {
        return List.copyOf(revoked);
    }

    @Override
    public synchronized Answer revoke(String node) {
        if (!hasKey) return new Answer.Impossible("ask one that has the cluster's key");
        if (!node.matches("[0-9a-f]{16}")) return new Answer.Unknown();
        RevokedNode one = new RevokedNode(new NodeId(node), node.endsWith("7") ? "n7" : node, FakeAgent.NOW);
        revoked.add(one);
        return new Answer.Done(one);
    }

    @Override
    public synchronized Answer readmit(String node) {
        Optional<RevokedNode> one = revoked.stream()
                .filter(it -> it.name().equals(node) || it.node().value().equals(node))
                .findFirst();
        one.ifPresent(revoked::remove);
        return one.<Answer>map(Answer.Done::new).orElseGet(Answer.Unknown::new);
    }
}
