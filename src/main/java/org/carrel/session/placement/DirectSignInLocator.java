package org.carrel.session.placement;

import java.util.Optional;
import org.carrel.cluster.view.NodeFacts;
import org.carrel.cluster.view.OtherNode;
import org.carrel.cluster.view.View;
import org.carrel.domain.app.App;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.session.SessionKey;

/// Finds the node on which a user is signed in directly to the server of an attached app. With shared homes, the user's
/// session must run on that node, because a second R process elsewhere would write the same files.
final class DirectSignInLocator {
    private DirectSignInLocator() {}

    /// Returns the node, based on the latest information received from other nodes.
    static Optional<NodeName> findNode(SessionKey key, App app, View view) {
        boolean sameFiles = app.where().files().orElse(true);
        if (app.attachment().isEmpty() || !sameFiles) return Optional.empty();
        Optional<String> account = app.attachment().get().accountOf(key.owner());
        if (account.isEmpty()) return Optional.empty();
        return view.nodes().stream()
                .filter(node -> isSignedIn(account.get(), node))
                .map(NodeFacts::name)
                .findFirst()
                .or(() -> view.others().values().stream()
                        .filter(other -> other.state() == OtherNode.State.UP)
                        .filter(other -> other.hint()
                                .filter(hint -> isSignedIn(account.get(), hint.facts()))
                                .isPresent())
                        .map(OtherNode::name)
                        .findFirst());
    }

    private static boolean isSignedIn(String account, NodeFacts node) {
        return node.guests().stream().anyMatch(guest -> guest.account().equals(account));
    }
}
