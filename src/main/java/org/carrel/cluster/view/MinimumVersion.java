package org.carrel.cluster.view;

import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.carrel.domain.machine.NodeName;

/// A version that every node must run before a feature may do something that older nodes would misunderstand.
/// Features ask here, and do not compare version numbers themselves.
public enum MinimumVersion {
    V0_3(3),
    V0_8(8),
    V0_11(11),
    V0_18(18);

    private static final Pattern BEFORE_1_0 = Pattern.compile("0\\.(\\d{1,4})\\..*");

    private final int minor;

    MinimumVersion(int minor) {
        this.minor = minor;
    }

    /// Returns whether a node that reports this version is new enough. A build without a number counts as new.
    public boolean isMetBy(String version) {
        Matcher number = BEFORE_1_0.matcher(version);
        return !number.matches() || Integer.parseInt(number.group(1)) >= minor;
    }

    /// Returns whether all nodes are known to be new enough. A node that is down counts with the version that it last
    /// reported. If it has not reported since this node started, it may be old.
    public boolean isMetByAll(View view) {
        return nodesInDoubt(view).isEmpty();
    }

    /// Returns the nodes that are too old or whose version is unknown, sorted by name, for a message to the user.
    public List<NodeName> nodesInDoubt(View view) {
        Stream<NodeName> members = view.others().values().stream()
                .filter(node -> node.hint()
                        .filter(hint -> isMetBy(hint.facts().version()))
                        .isEmpty())
                .map(OtherNode::name);
        return Stream.concat(members, view.absent().stream())
                .sorted(Comparator.comparing(NodeName::value))
                .toList();
    }

    /// Returns whether another node is known to be too old, even if it is not responding.
    public boolean isMissedByANode(View view) {
        return view.others().values().stream()
                .flatMap(node -> node.hint().stream())
                .anyMatch(hint -> !isMetBy(hint.facts().version()));
    }

    /// Returns whether a request may reach a gateway that is too old. Any node that has not reported since this node
    /// started may be such a gateway.
    public boolean mayBeMissedByAGateway(View view) {
        return !view.absent().isEmpty()
                || view.others().values().stream().anyMatch(node -> node.hint().isEmpty())
                || isMissedByAGateway(view);
    }

    /// Returns whether another gateway is known to be too old, even if it is not responding.
    public boolean isMissedByAGateway(View view) {
        return view.others().values().stream()
                .flatMap(node -> node.hint().stream())
                .anyMatch(hint -> hint.roles().contains("gateway")
                        && !isMetBy(hint.facts().version()));
    }
}
