package org.carrel.feature.setup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.carrel.base.BackgroundTask;
import org.carrel.base.json.Json;
import org.carrel.domain.app.App;
import org.carrel.feature.setup.SetupPlan.Step;
import org.carrel.server.host.SystemPackages;
import org.carrel.server.workbench.InstallHost;
import org.carrel.server.workbench.InstalledR;
import org.carrel.server.workbench.RKernel;
import org.carrel.server.workbench.Workbench;
import org.carrel.server.workbench.WorkbenchInstaller;

/// The steps that install the chosen software, add its apps and test them.
/// @param apps the apps that exist already
record SoftwarePlan(
        List<Software> chosen,
        Optional<RStudioQuestions.Answers> rstudio,
        Optional<BinaryRepository> repository,
        List<App> apps,
        InstallHost host) {
    /// @param startSteps the steps that make Carrel run with the new apps
    List<Step> around(List<Step> startSteps, LocalServer server) {
        List<Step> steps = installSteps();
        Path directory = server.settings().storage().appsDirectory();
        for (Software software : chosen) {
            Path app = directory.resolve(software.app);
            if (isNew(software, directory))
                steps.add(new Step("Add the app " + app, () -> software.addApp(directory, settingsOf(software))));
        }
        steps.addAll(startSteps);
        for (Software software : chosen) {
            String subject = software == Software.RSTUDIO ? "R in RStudio" : "the app " + software.app;
            // Administrators repeat `--install rstudio` to test RStudio, and rely on the exit status.
            boolean mustStart = software == Software.RSTUDIO || isNew(software, directory);
            steps.add(new Step("Start " + subject + " as a test", () -> testApp(software, server, mustStart)));
        }
        return steps;
    }

    private boolean isNew(Software software, Path appsDirectory) {
        return lacksApp(software) && !Files.exists(appsDirectory.resolve(software.app), LinkOption.NOFOLLOW_LINKS);
    }

    private boolean lacksApp(Software software) {
        return software.findApp(apps).isEmpty();
    }

    /// Returns the steps that change only this machine's software.
    List<Step> installSteps() {
        List<Step> steps = new ArrayList<>();
        List<String> packages = packages();
        String names = String.join(", ", packages);
        if (chosen.contains(Software.JUPYTER))
            steps.add(new Step(
                    "Install or update JupyterLab" + (packages.isEmpty() ? "" : ", and install " + names),
                    () -> installWithJupyter(packages)));
        else if (!packages.isEmpty()) steps.add(new Step("Install " + names, () -> install(packages)));
        rstudio.filter(RStudioQuestions.Answers::turnsOffService)
                .ifPresent(it -> steps.add(new Step(
                        "Turn off RStudio Server's own service",
                        () -> it.server().turnOffService(host.output()))));
        repository.ifPresent(it -> steps.add(new Step("Set R's package repository", () -> it.save(host))));
        if (Software.includesR(chosen)) steps.add(new Step("Compile an R package as a test", this::checkR));
        if (chosen.contains(Software.JUPYTER))
            steps.add(new Step("Run a line in each kernel as a test", this::checkKernels));
        return steps;
    }

    private List<String> packages() {
        List<String> packages = new ArrayList<>();
        if (chosen.contains(Software.R)) packages.addAll(SystemPackages.SHINY);
        if (installsR()) packages.addAll(SystemPackages.R_FOR_COURSES);
        if (chosen.contains(Software.JUPYTER)) {
            if (!host.packages().tools().has("git")) packages.add("git");
            if (Software.includesR(chosen) || lacksKernelForDebianR()) packages.add(RKernel.DEBIAN_PACKAGE);
        }
        // MissingSoftware has named these packages.
        if (!hasApt()) packages.clear();
        rstudio.flatMap(RStudioQuestions.Answers::packageFile).ifPresent(file -> packages.add(file.toString()));
        return packages.stream().distinct().toList();
    }

    /// Administrators repeat `--install rstudio` to test RStudio, and that must not upgrade their R.
    private boolean installsR() {
        if (chosen.contains(Software.R)) return true;
        InstalledR r = new InstalledR(host);
        boolean isNewApp = lacksApp(Software.RSTUDIO);
        return chosen.contains(Software.RSTUDIO) && (r.find().isEmpty() || (isNewApp && r.isFromDistribution()));
    }

    private boolean hasApt() {
        return host.packages().tools().has("apt-get");
    }

    /// Setup fails only for an R that it has installed for a new app. Any other R may be incomplete on purpose.
    private void checkR() throws IOException, InterruptedException {
        try {
            new SoftwareCheck(host).checkR();
        } catch (IOException failed) {
            boolean isForNewApp = chosen.stream().anyMatch(it -> it != Software.JUPYTER && lacksApp(it));
            if (isForNewApp && hasApt() && installsR() && new InstalledR(host).isFromDistribution()) throw failed;
            host.output().accept("Warning: " + failed.getMessage());
        }
    }

    /// Setup fails only for a new app with the workbench. It cannot be sure which Python another Jupyter uses.
    private void checkKernels() throws IOException, InterruptedException {
        try {
            Path python = workbench().findPython().orElseThrow(() -> new IOException("Jupyter's Python was not found"));
            new SoftwareCheck(host).checkKernels(python);
        } catch (IOException failed) {
            if (lacksApp(Software.JUPYTER) && Workbench.ofMachine(host.root()).isInstalled()) throw failed;
            host.output().accept("Warning: " + failed.getMessage());
        }
    }

    private boolean lacksKernelForDebianR() {
        RKernel kernel = new RKernel(host);
        return host.packages().canInstall() && kernel.hasDebianR() && !kernel.isRegistered(Optional.empty());
    }

    private String settingsOf(Software software) {
        return switch (software) {
            case R -> "";
            case JUPYTER -> jupyterSetting();
            case RSTUDIO -> rstudio.orElseThrow().server().commandSetting();
        };
    }

    private String jupyterSetting() {
        List<String> command = workbench().command();
        return command.isEmpty() ? "" : "command: " + Json.tree(command) + "\n";
    }

    private WorkbenchInstaller workbench() {
        return new WorkbenchInstaller(host, Workbench.ofMachine(host.root()));
    }

    /// Also tests an app that exists, because a failed run may have added it. RStudio is ready only with its R.
    private void testApp(Software software, LocalServer server, boolean mustStart)
            throws IOException, InterruptedException {
        boolean isRestricted = software.findApp(apps)
                .filter(app -> app.attachment().isPresent() || !app.audience().isEverybody())
                .isPresent();
        if (isRestricted) {
            host.output().accept("Skipped, because only certain users can start the app. Test it in the portal.");
            return;
        }
        try {
            new TestSession(server.client(), software.app).run();
        } catch (IOException failed) {
            if (mustStart) throw failed;
            host.output().accept("Warning: " + failed.getMessage());
        }
    }

    private void installWithJupyter(List<String> packages) throws IOException, InterruptedException {
        BackgroundTask<Boolean> debian = BackgroundTask.start("install-packages", () -> {
            if (!packages.isEmpty()) install(packages);
            return true;
        });
        try {
            workbench().installOrUpdate();
        } finally {
            // Leaving now would abandon dpkg.
            debian.result();
        }
        boolean mayHaveOtherEditor = Software.JUPYTER
                .findApp(apps)
                .filter(it -> it.command().isEmpty())
                .isPresent();
        if (mayHaveOtherEditor && !jupyterSetting().isEmpty())
            host.output()
                    .accept("The app jupyter keeps its editor. To give it this JupyterLab, add the setting "
                            + jupyterSetting().strip());
    }

    private void install(List<String> packages) throws IOException, InterruptedException {
        if (!hasApt()) throw new IOException("this system has no apt-get; install its own package of RStudio Server");
        int status = host.packages().install(packages);
        if (status != 0) throw new IOException("apt-get install failed with exit status " + status);
    }
}
