package org.carrel.tools.demo;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.carrel.base.BackgroundTask;
import org.carrel.config.DefaultPaths;
import org.carrel.domain.app.App;
import org.carrel.server.host.SystemPackages;
import org.carrel.server.workbench.InstallHost;
import org.carrel.server.workbench.RKernel;
import org.carrel.server.workbench.Workbench;
import org.carrel.server.workbench.WorkbenchInstaller;

/// Installs R, JupyterLab, rsync and nftables for the demo, and explains what is missing. A failure does not
/// stop the demo, whose built-in app needs neither.
final class DemoSoftware {
    static final String MANUAL_INSTALL_COMMAND =
            "apt-get install --no-install-recommends r-base-core r-cran-shiny " + RKernel.DEBIAN_PACKAGE;

    private final InstallHost host;
    private final SystemPackages.Tools tools;
    private final WorkbenchInstaller workbench;
    private final RKernel kernel;
    private final boolean mayInstall;

    /// @param state the user's state directory, in which a user other than root gets a workbench
    /// @param mayInstall false if the user passed `--no-install`
    DemoSoftware(InstallHost host, Path state, boolean mayInstall) {
        this.host = host;
        this.mayInstall = mayInstall;
        tools = host.packages().tools();
        kernel = new RKernel(host);
        Workbench shared = Workbench.ofMachine(host.root());
        workbench = new WorkbenchInstaller(
                host, tools.isRoot() || shared.isInstalled() ? shared : new Workbench(state.resolve("demo/workbench")));
    }

    static DemoSoftware ofThisMachine(DefaultPaths paths, boolean mayInstall, Consumer<String> output) {
        SystemPackages packages = new SystemPackages(SystemPackages.machine(output), output);
        return new DemoSoftware(
                new InstallHost(Path.of("/"), System.getenv(), packages, output), paths.state(), mayInstall);
    }

    /// Installs what is missing, if that is allowed. The demo never updates a workbench, because a server may use it.
    void install() throws IOException, InterruptedException {
        if (!mayInstall) return;
        BackgroundTask<Boolean> apt = BackgroundTask.start("install-packages", this::installPackages);
        try {
            if (workbench.findLab().isEmpty()) workbench.installOrUpdate();
        } catch (IOException failed) {
            host.output().accept(String.valueOf(failed.getMessage()));
        }
        if (apt.result()) host.output().accept("the packages from apt-get are installed");
    }

    /// @return whether packages were installed
    private boolean installPackages() throws InterruptedException {
        if (!host.packages().canInstall()) return false;
        List<String> packages = new ArrayList<>();
        if (!hasShiny()) {
            packages.addAll(SystemPackages.SHINY);
            // Plumber runs the sample API.
            packages.add("r-cran-plumber");
        }
        if (!hasRKernel() && (!tools.has("Rscript") || kernel.hasDebianR())) packages.add(RKernel.DEBIAN_PACKAGE);
        // Without replicas, ada could not continue when her node is stopped.
        if (!tools.has("rsync")) packages.add("rsync");
        // The nodes warn if they cannot keep the sessions' ports private.
        if (!tools.has("nft")) packages.add("nftables");
        if (packages.isEmpty()) return false;
        host.output()
                .accept("installing " + String.join(", ", packages)
                        + " with apt-get for the demo (use --no-install to skip this)");
        try {
            int status = host.packages().install(packages);
            if (status == 0) return true;
            host.output().accept("could not install the packages: apt-get install failed with exit status " + status);
        } catch (IOException broken) {
            host.output().accept("could not install the packages: " + broken.getMessage());
        }
        return false;
    }

    private boolean hasShiny() {
        return tools.has("Rscript") && tools.hasShiny();
    }

    boolean hasRKernel() {
        return tools.has("Rscript") && kernel.isRegistered(workbench.findLab());
    }

    DemoSettings applyTo(DemoSettings demo) {
        return demo.withJupyter(workbench.command(), hasRKernel());
    }

    /// Returns a line for R and for each editor that the demo leaves out, with the way to get it.
    /// @param offered the apps that can run on this machine
    List<String> describeMissing(List<App> offered) {
        List<String> kinds = offered.stream().map(app -> app.kind().value()).toList();
        List<String> lines = new ArrayList<>();
        describeMissingR(kinds.contains("jupyter")).ifPresent(lines::add);
        if (!kinds.contains("rstudio"))
            lines.add("RStudio is left out. To get it, install RStudio Server from"
                    + " https://posit.co/download/rstudio-server/");
        if (workbench.findLab().isEmpty())
            lines.add("JupyterLab is left out. To get it, "
                    + (mayInstall
                            ? "put micromamba on the PATH, and start the demo again with access to conda-forge"
                            : "start the demo without --no-install"));
        if (!kinds.contains("vscode"))
            lines.add("VS Code is left out. To get it, install code-server from https://github.com/coder/code-server");
        return lines;
    }

    private Optional<String> describeMissingR(boolean hasJupyter) {
        String advice = tools.has("apt-get")
                ? "run as root: " + MANUAL_INSTALL_COMMAND
                : "install R with the packages shiny and IRkernel, and run IRkernel::installspec(user = FALSE) as root";
        if (!tools.has("Rscript")) return Optional.of("R is left out. To get it, " + advice);
        if (!hasShiny()) return Optional.of("The Shiny apps are left out. To get them, " + advice);
        if (!hasJupyter || hasRKernel()) return Optional.empty();
        return Optional.of("Jupyter's R kernel is left out. To get it, run as root: "
                + (kernel.hasDebianR() && tools.has("apt-get")
                        ? "apt-get install " + RKernel.DEBIAN_PACKAGE
                        : "Rscript -e 'install.packages(\"IRkernel\"); IRkernel::installspec(user = FALSE)'"));
    }
}
