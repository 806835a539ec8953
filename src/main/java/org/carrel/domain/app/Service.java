package org.carrel.domain.app;

import static org.carrel.domain.Require.require;

import java.util.List;
import java.util.Optional;

/// The settings of a service, which is an app that runs permanently and has no owner.
/// @param install a command that runs once on each node before the service first starts there, or empty for no command
/// @param anonymous whether the service can be used without signing in
/// @param hosts the service's own host names in lower case, with the primary name first. If the list is empty, the
///     service is served under `/service/<app>/` on the portal's host
/// @param trusted whether the service's pages may act as portal pages. Applies only if `hosts` is empty
/// @param perNode the number of replicas on each node that can run the service, 0 to 64. If 0, an administrator sets
///     the total number of replicas, and each node runs at most one
/// @param front the TCP front through which clients reach a non-HTTP service
public record Service(
        List<String> install,
        boolean anonymous,
        List<String> hosts,
        boolean trusted,
        int perNode,
        Optional<FrontRules> front) {
    public static final int MAX_PER_NODE = 64;

    public Service {
        require(
                perNode >= 0 && perNode <= MAX_PER_NODE,
                "the number of replicas per node must be between 0 and " + MAX_PER_NODE);
        install = List.copyOf(install);
        hosts = List.copyOf(hosts);
    }

    /// Creates a service whose replicas are launched by an administrator.
    public Service(List<String> install, boolean anonymous, List<String> hosts, boolean trusted) {
        this(install, anonymous, hosts, trusted, 0, Optional.empty());
    }

    /// Creates an untrusted service without its own host name.
    public Service(List<String> install, boolean anonymous) {
        this(install, anonymous, List.of(), false);
    }
}
