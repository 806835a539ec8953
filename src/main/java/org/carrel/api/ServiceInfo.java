package org.carrel.api;

import java.util.List;

/// A service and its replicas.
/// @param path the service's URL path on the portal. If `hosts` is not empty, the path redirects to the first of them
/// @param hosts the service's own host names. On each, the service is available at `/`
public record ServiceInfo(
        String app, String title, String path, List<String> hosts, boolean anonymous, List<CopyInfo> copies) {}
