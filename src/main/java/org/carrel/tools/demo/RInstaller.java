package org.carrel.tools.demo;

import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.carrel.server.host.SystemPackages;

/// Checks that R and Shiny are installed for the demo, and installs them if permitted. A failure does not stop the
/// demo, whose built-in app works without R.
/// @param output receives progress messages for the user, one line at a time
public record RInstaller(SystemPackages.Tools tools, Consumer<String> output) {
    static final String MANUAL_INSTALL_COMMAND = "apt-get install --no-install-recommends r-base-core r-cran-shiny";

    /// Plumber runs the sample API.
    private static final List<String> PACKAGES = Stream.concat(
                    SystemPackages.SHINY.stream(), Stream.of("r-cran-plumber"))
            .toList();

    public sealed interface Outcome {
        record Present() implements Outcome {}

        record Installed() implements Outcome {}

        /// @param message explains what is missing, why it was not installed, and how to install it
        record Missing(String message) implements Outcome {}
    }

    /// Installs R and Shiny if they are missing.
    /// @param mayInstall false if the user passed `--no-install`
    public Outcome ensureInstalled(boolean mayInstall) throws InterruptedException {
        boolean r = tools.has("Rscript");
        if (r && tools.hasShiny()) return new Outcome.Present();
        String missing = r ? "The R package `shiny` is not installed" : "R is not installed";
        if (!mayInstall) return missing(missing + ", and automatic installation is turned off by --no-install");
        if (!tools.has("apt-get"))
            return missing(missing + ", and automatic installation works only on Debian and Ubuntu");
        if (!tools.isRoot()) return missing(missing + ", and only root can install it");
        output.accept(missing + "; installing " + String.join(", ", PACKAGES)
                + " with apt-get for the demo's apps (use --no-install to skip this)");
        try {
            return install(missing);
        } catch (IOException broken) {
            return missing(missing + ", and apt-get could not be run: " + broken.getMessage());
        }
    }

    private Outcome install(String missing) throws IOException, InterruptedException {
        int status = new SystemPackages(tools, output).install(PACKAGES);
        if (status != 0) return missing(missing + ", and apt-get install failed with exit status " + status);
        if (!tools.has("Rscript") || !tools.hasShiny()) return missing(missing + ", although apt-get reported success");
        output.accept("R and Shiny are installed");
        return new Outcome.Installed();
    }

    private static Outcome missing(String reason) {
        return new Outcome.Missing(
                reason + ". The demo continues with its built-in app. To install R and Shiny, run as root: "
                        + MANUAL_INSTALL_COMMAND);
    }
}
