package org.carrel.server.workbench;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The R that sessions run. It need not be on the user's `PATH`: on RHEL, sudo leaves out `/usr/local/bin`.
public record InstalledR(InstallHost host) {
    public Optional<Path> find() {
        return host.forSessions("R").findFirst();
    }

    /// Returns whether this is the R that the distribution's `r-cran-…` packages serve.
    public boolean isFromDistribution() {
        return find().equals(Optional.of(host.root().resolve("usr/bin/R")));
    }

    public boolean hasPackage(String name) throws InterruptedException {
        Optional<Path> r = find();
        if (r.isEmpty()) return false;
        // Sessions of other users cannot read the library in root's home.
        Map<String, String> variables = host.packages().tools().isRoot() ? Map.of("HOME", "/nonexistent") : Map.of();
        try {
            host.run(List.of(r.get().toString(), "--slave", "-e", "find.package('" + name + "')"), variables);
            return true;
        } catch (IOException missing) {
            return false;
        }
    }
}
