package org.carrel.domain.session;

import org.carrel.domain.app.AppId;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.user.Owner.Role;

/// Builds the session keys of service replicas. A key contains the node name and a replica number, so it is unique in
/// the cluster. Each service has its own owner, which is not a user, so services never share the resources that a
/// launcher assigns per owner.
public final class ServiceKeys {
    private static final int MAX_NAME_LENGTH = 40;

    private ServiceKeys() {}

    /// Returns the key of the first replica on the node.
    public static SessionKey of(AppId app, NodeName node) {
        return of(app, node, 1);
    }

    /// @param node the node, whose name becomes the session name. A long name is truncated and gets a hash suffix
    /// @param number the replica's number on that node, starting at 1
    public static SessionKey of(AppId app, NodeName node, int number) {
        String suffix = number == 1 ? "" : "." + number;
        String name = node.value();
        int maxLength = MAX_NAME_LENGTH - suffix.length();
        if (name.length() > maxLength)
            name = name.substring(0, maxLength - 9) + "-" + String.format("%08x", name.hashCode());
        return new SessionKey(Role.SERVICE.of(app.value()), app, name + suffix);
    }
}
