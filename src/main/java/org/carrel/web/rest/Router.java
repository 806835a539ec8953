package org.carrel.web.rest;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;

/// Finds the route for an HTTP method and a path. HEAD requests match GET routes. The caller must handle OPTIONS
/// requests.
record Router(List<Route> routes) {
    Router {
        routes = List.copyOf(routes);
    }

    Found find(String method, String path) {
        List<Route> pathMatches = new ArrayList<>();
        for (Route route : routes) {
            Optional<Map<String, String>> pathParameters = route.path().match(path);
            if (pathParameters.isEmpty()) continue;
            if (serves(route, method)) return new Found.Match(route, pathParameters.get());
            pathMatches.add(route);
        }
        return pathMatches.isEmpty()
                ? new Found.PathNotFound()
                : new Found.MethodNotAllowed(allowedMethods(pathMatches));
    }

    /// The result of a route lookup.
    sealed interface Found {
        record Match(Route route, Map<String, String> pathParameters) implements Found {}

        /// The path exists, but does not support the request method.
        /// @param allow the value of the `Allow` header
        record MethodNotAllowed(String allow) implements Found {}

        record PathNotFound() implements Found {}
    }

    private static boolean serves(Route route, String method) {
        return route.method().equals(method)
                || method.equals("HEAD") && route.method().equals("GET");
    }

    private static String allowedMethods(List<Route> pathMatches) {
        TreeSet<String> methods = new TreeSet<>(List.of("OPTIONS"));
        for (Route route : pathMatches) {
            methods.add(route.method());
            if (route.method().equals("GET")) methods.add("HEAD");
        }
        return String.join(", ", methods);
    }
}
