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
import org.carrel.server.workbench.RKernel;
import org.carrel.server.workbench.Workbench;
import org.carrel.server.workbench.WorkbenchInstaller;

/// The steps that install the chosen software, add its apps and test them.
/// @param apps the apps that exist already
record SoftwarePlan(
        List<Software> chosen, Optional<RStudioQuestions.Answers> rstudio, List<App> apps, InstallHost host) {
    /// @param startSteps the steps that make Carrel run with the new apps
    List<Step> around(List<Step> startSteps, LocalServer server) {
        List<Step> steps = installSteps();
        Path directory = server.settings().storage().appsDirectory();
        for (Software software : chosen) {
            Path app = directory.resolve(software.app);
            if (software.findApp(apps).isEmpty() && !Files.exists(app, LinkOption.NOFOLLOW_LINKS))
                steps.add(new Step("Add the app " + app, () -> software.addApp(directory, settingsOf(software))));
        }
        steps.addAll(startSteps);
        if (rstudio.isPresent()) steps.add(new Step("Start R in RStudio as a test", () -> testRStudio(server)));
        return steps;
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
        return steps;
    }

    private List<String> packages() {
        List<String> packages = new ArrayList<>();
        if (chosen.contains(Software.R)) packages.addAll(SystemPackages.SHINY);
        if (chosen.contains(Software.JUPYTER)) {
            if (!host.packages().tools().has("git")) packages.add("git");
            if (chosen.contains(Software.R) || chosen.contains(Software.RSTUDIO) || lacksKernelForDebianR())
                packages.add(RKernel.DEBIAN_PACKAGE);
        }
        rstudio.ifPresent(it -> {
            if (!it.server().hasR() && !chosen.contains(Software.R)) packages.add("r-base-core");
            it.packageFile().ifPresent(file -> packages.add(file.toString()));
        });
        return packages;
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

    /// A session of RStudio is ready only after its R has started.
    private void testRStudio(LocalServer server) throws IOException, InterruptedException {
        boolean isRestricted = Software.RSTUDIO
                .findApp(apps)
                .filter(app -> app.attachment().isPresent() || !app.audience().isEverybody())
                .isPresent();
        if (isRestricted)
            host.output().accept("Skipped, because only certain users can start the app. Test it in the portal.");
        else new TestSession(server.client(), Software.RSTUDIO.app).run();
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
        if (!host.packages().tools().has("apt-get"))
            throw new IOException("this system has no apt-get; install the software yourself, and use --install none");
        int status = host.packages().install(packages);
        if (status != 0) throw new IOException("apt-get install failed with exit status " + status);
    }
}
