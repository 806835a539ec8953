package org.carrel.e2e.faults;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.e2e.faults.Gateway.Refused;

/// The action that makes a home move by itself: its user starts an app while the home's node is drained.
record Drains(Cluster cluster, Picker pick, Checks checks, Homes homes) {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    String workOnDrainedNode(Gateway at) throws Exception {
        Account user = pick.user(at, it -> !it.files.isEmpty());
        String name = Homes.homeOf(at, user).path("node").asText();
        Gateway home = pick.any(cluster.gateways, it -> it.toString().equals(name));
        Picker.onlyIf(at.stateOf(home).equals(Optional.of("up")));
        // A home stays with its user's writable group folder.
        Picker.onlyIf(!name.equals(Folders.WRITABLE_NODE)
                || !user.member(Account.TEAM).isGrantedAt(at));
        try {
            setDraining(home, true, List.of(at));
            return "drained " + home + ", and " + homes.writeFile(at, user);
        } finally {
            checks.retry(() -> setDraining(home, false, List.of(at)));
        }
    }

    /// Sends the request to the node itself, and waits until the observers see the new state.
    static String setDraining(Gateway node, boolean on, List<Gateway> observers) throws Exception {
        node.withAdminToken("POST", "nodes/" + node + (on ? "/drain" : "/undrain"), Map.of())
                .require();
        String state = on ? "draining" : "up";
        Instant deadline = Instant.now().plus(TIMEOUT);
        for (Gateway observer : observers)
            while (!observer.stateOf(node).equals(Optional.of(state))) {
                if (Instant.now().isAfter(deadline))
                    throw new Refused(observer + " does not see " + node + " " + state);
                Thread.sleep(100);
            }
        return node + " is " + state;
    }
}
