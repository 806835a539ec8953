package org.carrel.server.workbench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.carrel.base.json.Json;

/// Jupyter's kernel for the machine's R. The workbench has no R of its own, so notebooks share their packages with
/// RStudio and Shiny.
public record RKernel(InstallHost host) {
    /// This package also registers the kernel, in a directory that every Jupyter searches.
    public static final String DEBIAN_PACKAGE = "r-cran-irkernel";

    private static final String KERNEL_FILE = "share/jupyter/kernels/ir/kernel.json";

    /// Returns whether Jupyter offers R.
    /// @param lab the program of JupyterLab, whose installation may have its own kernels
    public boolean isRegistered(Optional<Path> lab) {
        return Stream.concat(
                        Stream.of("usr", "usr/local").map(host.root()::resolve),
                        lab.stream().map(it -> it.resolveSibling("..").normalize()))
                .anyMatch(prefix -> Files.exists(prefix.resolve(KERNEL_FILE)));
    }

    /// Returns whether sessions use the distribution's R, which is the only R that [#DEBIAN_PACKAGE] serves.
    public boolean hasDebianR() {
        return findR().equals(Optional.of(host.root().resolve("usr/bin/R")));
    }

    /// Registers the kernel in a new workbench, if R has the package IRkernel and nobody has registered it.
    void addTo(Path prefix) throws IOException, InterruptedException {
        Optional<String> r = findR().map(Path::toString);
        if (r.isEmpty() || isRegistered(Optional.empty()) || !hasPackage(r.get())) return;
        // Source: IRkernel's inst/kernelspec/kernel.json.
        List<String> command = List.of(r.get(), "--slave", "-e", "IRkernel::main()", "--args", "{connection_file}");
        Path file = prefix.resolve(KERNEL_FILE);
        Files.createDirectories(file.getParent());
        Files.write(file, Json.bytes(Map.of("argv", command, "display_name", "R", "language", "R")));
    }

    private Optional<Path> findR() {
        return host.forSessions("R").findFirst();
    }

    private boolean hasPackage(String r) throws InterruptedException {
        // Sessions of other users cannot read the library in root's home.
        Map<String, String> variables = host.packages().tools().isRoot() ? Map.of("HOME", "/nonexistent") : Map.of();
        try {
            host.run(List.of(r, "--slave", "-e", "find.package('IRkernel')"), variables);
            return true;
        } catch (IOException missing) {
            return false;
        }
    }
}
