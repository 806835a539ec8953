package org.carrel.session.placement;

import java.util.Optional;
import org.carrel.cluster.view.NodeFacts;
import org.carrel.cluster.view.OtherNode;
import org.carrel.cluster.view.View;
import org.carrel.domain.app.App;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.session.SessionKey;

/// Finds the node on which a user has signed in directly to an attached server, such as RStudio Server, without going
/// through Carrel.
///
/// If the nodes share home directories, the user's Carrel session must run on that node. On any other node, a second R
/// process would write the same files.
final class DirectSignInLocator {
    private DirectSignInLocator() {}

    /// Returns the node on which the key's owner is signed in directly to the app's server. The result is based on
    /// the latest reports from the other nodes.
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
