package org.carrel.web.api;

import java.util.List;

/// A service and its replicas.
/// @param path the service's path on the portal's host; it redirects to the service's first host name, if there is one
/// @param hosts the service's own host names, on which the gateway serves it at `/`
public record ServiceInfo(
        String app, String title, String path, List<String> hosts, boolean anonymous, List<CopyInfo> copies) {}
