package org.carrel.feature.setup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.carrel.domain.app.App;
import org.carrel.feature.setup.SetupPlan.Step;
import org.carrel.server.host.SystemPackages;

/// The steps that install the chosen software, add its apps and test them.
/// @param apps the apps that exist already
record SoftwarePlan(
        List<Software> chosen, Optional<RStudioQuestions.Answers> rstudio, List<App> apps, Consumer<String> progress) {
    /// @param startSteps the steps that make Carrel run with the new apps
    List<Step> around(List<Step> startSteps, LocalServer server) {
        List<Step> steps = new ArrayList<>();
        List<String> packages = packages();
        if (!packages.isEmpty()) steps.add(new Step("Install " + String.join(", ", packages), () -> install(packages)));
        rstudio.filter(RStudioQuestions.Answers::turnsOffService)
                .ifPresent(it -> steps.add(new Step(
                        "Turn off RStudio Server's own service",
                        () -> it.server().turnOffService(progress))));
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

    private List<String> packages() {
        List<String> packages = new ArrayList<>(Software.packages(chosen));
        rstudio.ifPresent(it -> {
            if (!it.server().hasR() && !chosen.contains(Software.R)) packages.add("r-base-core");
            it.packageFile().ifPresent(file -> packages.add(file.toString()));
        });
        return packages;
    }

    private String settingsOf(Software software) {
        return software == Software.RSTUDIO ? rstudio.orElseThrow().server().commandSetting() : "";
    }

    /// A session of RStudio is ready only after its R has started.
    private void testRStudio(LocalServer server) throws IOException, InterruptedException {
        boolean isRestricted = Software.RSTUDIO
                .findApp(apps)
                .filter(app -> app.attachment().isPresent() || !app.audience().isEverybody())
                .isPresent();
        if (isRestricted)
            progress.accept("Skipped, because only certain users can start the app. Test it in the portal.");
        else new TestSession(server.client(), Software.RSTUDIO.app).run();
    }

    private void install(List<String> packages) throws IOException, InterruptedException {
        SystemPackages.Tools tools = SystemPackages.machine(progress);
        if (!tools.has("apt-get"))
            throw new IOException("this system has no apt-get; install the software yourself, and use --install none");
        int status = new SystemPackages(tools, progress).install(packages);
        if (status != 0) throw new IOException("apt-get install failed with exit status " + status);
    }
}
