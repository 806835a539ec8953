package org.carrel.domain.node;

import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.carrel.domain.app.AppId;

/// Reads and writes the entries for services in a node's metadata.
/// ```
/// service.<app> = on          the node must run a replica
/// service.<app> = off         the node must run no replica, even if the settings specify replicas per node
/// install.<app> = <digest>    the digest of the install command that was run on the node
/// ```
public final class ServiceMetadata {
    private static final String SERVICE = "service.";
    private static final String INSTALL = "install.";
    private static final String ON = "on";
    private static final String OFF = "off";

    private ServiceMetadata() {}

    /// Returns the services that the node must run. Invalid app IDs are ignored.
    public static Set<AppId> enabledApps(Metadata metadata) {
        Set<AppId> wanted = new HashSet<>();
        metadata.entries().forEach((key, value) -> {
            if (key.startsWith(SERVICE) && value.equals(ON))
                app(key.substring(SERVICE.length())).ifPresent(wanted::add);
        });
        return wanted;
    }

    /// Returns whether the node is excluded from running a service that normally runs on every node.
    public static boolean isOff(Metadata metadata, AppId app) {
        return OFF.equals(metadata.entries().get(SERVICE + app));
    }

    public static Metadata.Change enable(AppId app) {
        return Metadata.Change.set(SERVICE + app, ON);
    }

    public static Metadata.Change unset(AppId app) {
        return Metadata.Change.remove(SERVICE + app);
    }

    public static Metadata.Change enable(Set<AppId> apps) {
        Map<String, String> set = new java.util.HashMap<>();
        apps.forEach(app -> set.put(SERVICE + app, ON));
        return new Metadata.Change(set, Set.of());
    }

    public static Optional<String> installed(Metadata metadata, AppId app) {
        return Optional.ofNullable(metadata.entries().get(INSTALL + app));
    }

    public static Metadata.Change installed(AppId app, String digest) {
        return Metadata.Change.set(INSTALL + app, digest);
    }

    private static Optional<AppId> app(String name) {
        try {
            return Optional.of(new AppId(name));
        } catch (IllegalArgumentException noApp) {
            return Optional.empty();
        }
    }
}
