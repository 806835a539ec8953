package org.carrel.tools.demo;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.carrel.api.ApiClient;
import org.carrel.api.ApiProtocol;
import org.carrel.api.TokenAnswer;
import org.carrel.api.TokenRequest;
import org.carrel.base.http.client.ServerAddress;
import org.carrel.domain.app.App;
import org.carrel.server.host.SystemPackages;

/// Adds a course, a report and an API to a running demo. It uses the public APIs as the demo's users would, and adds
/// only what is missing, so it can run at every start (docs/adr/0119). It skips what this machine cannot run.
/// @param directory `demo/samples`
/// @param apps the apps that can run on this machine
/// @param mayInstall false if the user passed `--no-install`
/// @param output receives a message for each sample that could not be added
record DemoSamples(
        Path directory,
        List<App> apps,
        boolean hasRKernel,
        SystemPackages.Tools tools,
        boolean mayInstall,
        Consumer<String> output) {
    /// The course uses the first of these apps that the machine can run.
    private static final List<String> EDITORS = List.of("notebook", "rstudio", "vscode");

    private static final Duration TOKEN_LIFE = Duration.ofHours(1);
    private static final Duration CHECK_TIMEOUT = Duration.ofMinutes(1);

    private interface Step {
        void run() throws IOException, InterruptedException;
    }

    /// Describes the samples for the terminal.
    String summary() {
        return "ben is publishing content" + (editor().isPresent() ? ", and handing out an assignment to ada" : "");
    }

    void addTo(ServerAddress address, String password) throws InterruptedException {
        ApiClient benByPassword = ApiClient.withPassword(address, "ben", password.toCharArray());
        ApiClient adaByPassword = ApiClient.withPassword(address, "ada", password.toCharArray());
        add(
                "course",
                () -> new DemoCourse(withToken(benByPassword, "use"), benByPassword, withToken(adaByPassword, "use"))
                        .add(editor().orElse("hello"), handout()));
        add("content", () -> {
            ApiClient ben = withToken(benByPassword, "use", "publish");
            add(
                    "report",
                    () -> addReport(new DemoItem(
                            ben, "geyser-report", "Geyser report", "How long visitors wait for Old Faithful.")));
            add(
                    "API",
                    () -> addApi(new DemoItem(
                            ben, "geyser-api", "Geyser API", "Predicts the next eruption. Try /wait?minutes=4.")));
        });
    }

    private Optional<String> editor() {
        return EDITORS.stream()
                .filter(id -> apps.stream().anyMatch(app -> app.id().value().equals(id)))
                .findFirst();
    }

    /// Without an editor, users have no files.
    List<Path> handout() {
        if (editor().isEmpty()) return List.of();
        boolean runsNotebook = hasRKernel && editor().equals(Optional.of("notebook"));
        return Stream.of(runsNotebook ? "geyser.ipynb" : "README.md", "eruptions.csv")
                .map(directory.resolve("assignment")::resolve)
                .toList();
    }

    private void addReport(DemoItem report) throws IOException, InterruptedException {
        if (report.isLive()) return;
        if (tools.has("pandoc") && hasRPackage("rmarkdown")) report.publish(directory.resolve("report-r"), "rmd");
        else report.publish(directory.resolve("report-html"), "static");
    }

    private void addApi(DemoItem api) throws IOException, InterruptedException {
        if (api.isLive()) return;
        if (hasRPackage("plumber")) api.publish(directory.resolve("api-r"), "plumber");
        else if (hasPythonPackage("werkzeug") || (mayInstall && hasPythonPackage("pip")))
            api.publish(directory.resolve("api-python"), "flask");
    }

    private boolean hasRPackage(String name) throws IOException, InterruptedException {
        return succeeds("Rscript", "-e", "find.package('" + name + "')");
    }

    private boolean hasPythonPackage(String name) throws IOException, InterruptedException {
        return succeeds("python3", "-Ic", "import " + name);
    }

    private boolean succeeds(String... command) throws IOException, InterruptedException {
        return tools.has(command[0]) && tools.run(List.of(command), CHECK_TIMEOUT, _ -> {}) == 0;
    }

    /// The demo continues without a sample that fails.
    private void add(String sample, Step step) throws InterruptedException {
        try {
            step.run();
        } catch (IOException failed) {
            output.accept("could not add the sample " + sample + ": " + failed.getMessage());
        }
    }

    private static ApiClient withToken(ApiClient byPassword, String... scopes) throws IOException {
        TokenRequest request = new TokenRequest(List.of(scopes), TOKEN_LIFE.toSeconds(), null);
        return ApiClient.withToken(
                byPassword.address(),
                byPassword.post(ApiProtocol.TOKENS, request, TokenAnswer.class).token());
    }
}
