package org.carrel.session.placement;

import java.util.Optional;
import org.carrel.domain.app.App;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.session.SessionKey;
import org.carrel.cluster.view.NodeFacts;
import org.carrel.cluster.view.OtherNode;
import org.carrel.cluster.view.View;

/// Where somebody sits already without us: signed in to a node's own server, whose sessions an app attaches to.
/// With the same files on all machines a second R elsewhere would write what the first one does, so their session
/// is that one.
final class Beside {
    private Beside() {}

    /// By the last that was heard of the others.
    static Optional<NodeName> of(SessionKey key, App app, View view) {
        boolean sameFiles = app.where().files().orElse(true);
        if (app.attachment().isEmpty() || !sameFiles) return Optional.empty();
        Optional<String> account = app.attachment().get().accountOf(key.owner());
        if (account.isEmpty()) return Optional.empty();
        return view.nodes().stream()
                .filter(node -> sits(account.get(), node))
                .map(NodeFacts::name)
                .findFirst()
                .or(() -> view.others().values().stream()
                        .filter(other -> other.state() == OtherNode.State.UP)
                        .filter(other -> other.hint()
                                .filter(hint -> sits(account.get(), hint.facts()))
                                .isPresent())
                        .map(OtherNode::name)
                        .findFirst());
    }

    private static boolean sits(String account, NodeFacts node) {
        return node.guests().stream().anyMatch(guest -> guest.account().equals(account));
    }
}
