package org.carrel.feature.publishing.build;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.carrel.domain.Digest;
import org.carrel.domain.app.ContentKey;
import org.carrel.domain.app.SecretValue;
import org.carrel.domain.machine.Endpoint;
import org.carrel.feature.publishing.model.PublishingRules;
import org.carrel.feature.publishing.service.BuildContext;
import org.carrel.feature.publishing.service.BuildLog;
import org.carrel.feature.publishing.service.ReleaseFiles;
import org.carrel.launch.BackgroundWorkloads;
import org.carrel.launch.LaunchException;
import org.carrel.launch.LaunchSpec;
import org.carrel.launch.LocalLauncher;
import org.carrel.session.agent.background.BackgroundQueue;
import org.carrel.support.TestClock;
import org.carrel.support.TestContent;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests which steps of a build get the content key and the owners' variables.
class BuildStepRunnerTest {
    private static final Digest BUNDLE = new Digest("ab".repeat(32));
    private static final String KEY = "the-content-key";
    private static final String VARIABLE = "an-owners-value";

    private final List<LaunchSpec> launches = new ArrayList<>();
    private Path bundle;
    private BuildStepRunner runner;

    @BeforeEach
    void open(@TempDir Path directory) throws Exception {
        bundle = Files.createDirectories(directory.resolve("trees").resolve(BUNDLE.value()));
        TestClock clock = new TestClock();
        var files = new ReleaseFiles(directory, TestContent.in(directory.resolve("archives")), 1 << 20, clock);
        var secrets = Map.of(ContentKey.VARIABLE, new SecretValue(KEY), "TOKEN", new SecretValue(VARIABLE));
        LocalLauncher launcher = recordingLauncher(directory);
        runner = new BuildStepRunner(
                BackgroundWorkloads.open(launcher, directory.resolve("jobs")),
                launcher,
                new ToolDirectory(directory),
                Map.of(),
                new BuildContext(
                        BUNDLE, secrets, Instant.MAX, files, new BuildLog(List.of()), new BackgroundQueue().newTurn()),
                PublishingRules.DEFAULT,
                clock);
    }

    @Test
    void a_render_gets_the_key_and_the_variables() throws Exception {
        ClientManifest manifest =
                ClientManifest.read("{\"metadata\": {\"appmode\": \"rmd-static\"}}".getBytes(StandardCharsets.UTF_8));
        assertThat(inputsOf(() -> runner.run(BuildStep.render(manifest, BUNDLE, "a.Rmd", List.of()))))
                .contains(KEY, VARIABLE);
    }

    @Test
    void installing_r_packages_gets_neither() {
        RSteps steps = new RSteps(installed(Tool.R), runner);
        var repositories = new RPackage.Repositories(List.of());
        var wanted = new RPackage("here", new DottedVersion("1.0"), repositories, Optional.empty());
        var offer = new RAvailablePackages.Offer(wanted, "file:///here.tar.gz");
        assertNoSecrets("look.R", () -> steps.search(repositories, List.of(wanted)));
        assertNoSecrets("install.R", () -> steps.install(offer, List.of(), BUNDLE));
    }

    @Test
    void installing_python_packages_gets_neither() throws Exception {
        var packages = new PythonPackages(PythonLibrary.of(installed(Tool.PYTHON)), runner, "", Optional.empty());
        ThrowingCallable provide = () -> packages.provide(BUNDLE, "requirements.txt", List.of());
        Files.writeString(bundle.resolve("pyproject.toml"), "");
        assertNoSecrets("read_pyproject.py", provide);
        for (String requirement : List.of("flask", "./local")) {
            Files.writeString(bundle.resolve("requirements.txt"), requirement);
            assertNoSecrets("install.py", provide);
        }
    }

    private void assertNoSecrets(String script, ThrowingCallable step) {
        assertThat(inputsOf(step)).contains(script).doesNotContain(KEY, VARIABLE);
    }

    private String inputsOf(ThrowingCallable step) {
        assertThatThrownBy(step).hasMessageContaining("only recorded");
        LaunchSpec spec = launches.removeLast();
        return spec.program().argv() + " " + spec.program().environment() + " "
                + spec.program().files();
    }

    private static InstalledTool installed(Tool tool) {
        return new InstalledTool(tool, Path.of("unused"), new DottedVersion("4.0"), List.of());
    }

    private LocalLauncher recordingLauncher(Path directory) {
        return (LocalLauncher) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {LocalLauncher.class},
                (_, method, arguments) -> switch (method.getName()) {
                    case "directory" -> directory;
                    case "socket" -> new Endpoint.Unix("/unused");
                    case "forget" -> null;
                    case "launch" -> {
                        launches.add((LaunchSpec) arguments[0]);
                        throw new LaunchException("only recorded");
                    }
                    default -> throw new UnsupportedOperationException(method.getName());
                });
    }
}
