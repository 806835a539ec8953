package org.carrel.feature.pools.engine;

import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;

/// A machine, as the cloud provider describes it.
/// @param id the instance ID, such as `i-0abc`, which legacy clients also use
/// @param type the instance type, such as `t3.large`
/// @param web the URL of the machine's web server, for use by gateways only
/// @param key the name of the SSH key pair for administrators
/// @param tags the machine's tags, except for Carrel's own
public record MachineDetails(
        String id, String type, Instant began, Optional<URI> web, Optional<String> key, Map<String, String> tags) {
    public MachineDetails {
        tags = Map.copyOf(tags);
    }

    /// Returns the HTTP URL of a path on a machine.
    public static URI uri(InetSocketAddress machine, String path) {
        String host = machine.getAddress().getHostAddress();
        return URI.create("http://" + (host.contains(":") ? "[" + host + "]" : host) + ":" + machine.getPort() + path);
    }
}
