package org.carrel.api;

import java.util.List;
import java.util.stream.Stream;
import org.carrel.domain.Excerpts;
import org.jspecify.annotations.Nullable;

/// What a node's current settings and apps need from its machine.
/// @param certificate the source of the portal's certificate: `acme`, `files`, or `none` for plain HTTP
/// @param hosts the portal's host names
/// @param apps the apps that the node is meant to run; empty if the node runs no sessions
public record NodeCheck(String certificate, List<String> hosts, List<AppCheck> apps) {
    public static final String PATH = ApiProtocol.ROOT + "/node-check";

    /// @param problems what the node lacks for the app, and how to install it
    /// @param ignored the fields of other programs' files that have no effect; older versions do not send this
    ///     list. COMPAT(0.10.0)
    public record AppCheck(
            String app, List<String> problems, @Nullable List<String> ignored) {
        /// Returns one printable line for each problem.
        public Stream<String> lines() {
            return problems.stream().map(problem -> Excerpts.printable("apps." + app + ": " + problem, 4000));
        }
    }
}
