package org.carrel.feature.setup;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.carrel.domain.app.App;
import org.carrel.server.workbench.InstallHost;
import org.carrel.server.workbench.InstalledR;
import org.carrel.server.workbench.Workbench;
import org.carrel.server.workbench.WorkbenchInstaller;

/// The software that setup cannot install, because the system has no apt-get. With apt-get, nothing is missing.
record MissingSoftware(InstallHost host, RStudioServer rstudio) {
    private static final String NO_R = "R is missing. On RHEL, enable EPEL and CRB, and run: dnf install R";

    /// Returns what the administrator must install, one line for each thing.
    List<String> describe() throws InterruptedException {
        List<String> lines = new ArrayList<>();
        if (hasApt()) return lines;
        for (Software software : Software.values())
            problemOf(software).ifPresent(it -> lines.add("Setup cannot add the app " + software.app + ". " + it));
        List<String> tools = Stream.of("make", "gcc", "g++", "gfortran", "git", "pandoc")
                .filter(program -> !has(program))
                .map(program -> program.replace("g++", "gcc-c++").replace("gfortran", "gcc-gfortran"))
                .toList();
        if (!tools.isEmpty())
            lines.add("To compile packages, use Git and render documents, run: dnf install " + String.join(" ", tools));
        if (has("firewall-cmd"))
            lines.add("To open the ports, run: firewall-cmd --permanent --add-service=https --add-service=http"
                    + " && firewall-cmd --reload");
        return lines;
    }

    /// Returns the chosen software that can work here. An app that exists may run elsewhere, as in a container.
    List<Software> keepUsable(List<Software> chosen, List<App> apps) throws InterruptedException {
        if (hasApt()) return chosen;
        List<Software> usable = new ArrayList<>();
        for (Software software : chosen) {
            if (software.findApp(apps).isPresent() || problemOf(software).isEmpty()) usable.add(software);
            else host.output().accept("The app " + software.app + " is left out, because its software is missing.");
        }
        return usable;
    }

    private Optional<String> problemOf(Software software) throws InterruptedException {
        InstalledR r = new InstalledR(host);
        if (software != Software.JUPYTER && r.find().isEmpty()) return Optional.of(NO_R);
        return switch (software) {
            case R ->
                unless(
                        r.hasPackage("shiny"),
                        "Shiny is missing. Run this in R as root: install.packages(c('shiny', 'rmarkdown'))");
            case JUPYTER ->
                unless(
                        new WorkbenchInstaller(host, Workbench.ofMachine(host.root())).worksWithoutApt(),
                        "JupyterLab needs micromamba or a newer Python. On RHEL, run: dnf install python3.12");
            case RSTUDIO ->
                unless(rstudio.isInstalled(), "RStudio Server is missing. Install Posit's package for this system.");
        };
    }

    private static Optional<String> unless(boolean isPresent, String problem) {
        return isPresent ? Optional.empty() : Optional.of(problem);
    }

    private boolean has(String program) {
        return host.forSessions(program).findAny().isPresent();
    }

    private boolean hasApt() {
        return host.packages().tools().has("apt-get");
    }
}
