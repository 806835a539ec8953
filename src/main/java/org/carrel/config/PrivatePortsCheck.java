package org.carrel.config;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.carrel.cluster.trust.Role;
import org.carrel.domain.app.App;

/// Tells `carrel check` where a user's session can connect to the loopback ports of other users.
final class PrivatePortsCheck {
    private PrivatePortsCheck() {}

    static List<String> warnings(Settings settings, List<App> apps, SettingsCheck.MachineChecks checks) {
        if (!settings.node().roles().contains(Role.AGENT)) return List.of();
        Stream<String> attached = apps.stream()
                .filter(app -> app.attachment().isPresent())
                .map(app ->
                        "in apps." + app.id() + ": Carrel does not start the sessions of a separate RStudio Server");
        return Stream.concat(nodeProblem(settings, checks).stream(), attached)
                .map(where -> "users' loopback ports are not private " + where)
                .toList();
    }

    private static Optional<String> nodeProblem(Settings settings, SettingsCheck.MachineChecks checks) {
        // A pod has its own loopback interface.
        if (settings.node().engine().isPresent())
            return settings.node()
                    .engine()
                    .filter("slurm"::equals)
                    .map(_ -> "in Slurm jobs that share a compute node: Carrel cannot set firewall rules there");
        if (!settings.sessions().hasPrivatePorts())
            return Optional.of("on this node: to keep other users' sessions out, set `sessions.private-ports: true`");
        return checks.privatePortsProblem().map(reason -> "on this node: " + reason);
    }
}
