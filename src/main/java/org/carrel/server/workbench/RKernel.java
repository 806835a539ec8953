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
        return new InstalledR(host).isFromDistribution();
    }

    /// Registers the kernel in a new workbench, if R has the package IRkernel and nobody has registered it.
    void addTo(Path prefix) throws IOException, InterruptedException {
        InstalledR installed = new InstalledR(host);
        Optional<String> r = installed.find().map(Path::toString);
        if (r.isEmpty() || isRegistered(Optional.empty()) || !installed.hasPackage("IRkernel")) return;
        // Source: IRkernel's inst/kernelspec/kernel.json.
        List<String> command = List.of(r.get(), "--slave", "-e", "IRkernel::main()", "--args", "{connection_file}");
        Path file = prefix.resolve(KERNEL_FILE);
        Files.createDirectories(file.getParent());
        Files.write(file, Json.bytes(Map.of("argv", command, "display_name", "R", "language", "R")));
    }
}
