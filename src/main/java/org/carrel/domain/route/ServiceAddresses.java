package org.carrel.domain.route;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.carrel.domain.app.App;
import org.carrel.domain.app.AppId;

/// Records which services have their own host names, and which may share the portal's web origin.
/// @param owners maps each host name, in lower case and without a port, to its service
/// @param hosts maps a service to its host names. Redirects use the first name
/// @param trusted the services whose pages may act as portal pages when served on the portal's host
public record ServiceAddresses(Map<String, AppId> owners, Map<AppId, List<String>> hosts, Set<AppId> trusted) {
    public static final ServiceAddresses NONE = new ServiceAddresses(Map.of(), Map.of(), Set.of());

    public ServiceAddresses {
        owners = Map.copyOf(owners);
        hosts = Map.copyOf(hosts);
        trusted = Set.copyOf(trusted);
    }

    /// @param apps the apps. If two apps claim the same host, the first app gets it
    public static ServiceAddresses of(Collection<App> apps) {
        Map<String, AppId> owners = new HashMap<>();
        Map<AppId, List<String>> hosts = new HashMap<>();
        Set<AppId> trusted = new HashSet<>();
        for (App app : apps) {
            if (app.service().isEmpty()) continue;
            if (app.service().get().trusted()) trusted.add(app.id());
            for (String host : app.service().get().hosts())
                if (owners.putIfAbsent(host, app.id()) == null)
                    hosts.computeIfAbsent(app.id(), id -> new ArrayList<>()).add(host);
        }
        return new ServiceAddresses(owners, hosts, trusted);
    }

    /// @param host the host name in lower case, without a port
    public Optional<AppId> serviceAt(String host) {
        return Optional.ofNullable(owners.get(host));
    }

    /// Returns the service's primary host name, if it has its own host.
    public Optional<String> hostOf(AppId app) {
        return Optional.ofNullable(hosts.get(app)).map(List::getFirst);
    }
}
