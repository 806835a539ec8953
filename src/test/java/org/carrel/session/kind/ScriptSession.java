package org.carrel.session.kind;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.domain.app.App;
import org.carrel.domain.machine.Endpoint;
import org.carrel.domain.user.Author;
import org.carrel.session.kind.KindDriver.Plan;

/// Runs a shell script in place of an editor. The user's home is `directory/home`.
record ScriptSession(Path directory, Author author) {
    static Plan plan(List<String> argv) {
        return new Plan(argv, Map.of(), "", Map.of(), List.of(), new KindDriver.Probe.Get("/", 200, 200));
    }

    /// Returns the lines that the script prints, and fails if the script fails.
    List<String> run(String script, Map<String, String> variables) throws Exception {
        Path base = Files.createTempDirectory(directory, "session");
        Files.createDirectory(base.resolve("tmp"));
        var site = new KindDriver.Site(
                KindContract.ID, base.toString(), new Endpoint.Unix("/s"), "/", KindContract.SECRET);
        KindDriver driver = new JupyterDriver();
        App app = KindContract.app(driver, Optional.empty(), List.of());
        Plan plan = EditorEnvironment.wrap(
                SessionPackages.wrap(plan(List.of("/bin/sh", "-ec", script)), driver, app, site), site, author);
        for (var file : plan.files().entrySet()) Files.writeString(base.resolve(file.getKey()), file.getValue());
        Path home = Files.createDirectories(directory.resolve("home"));
        ProcessBuilder builder =
                new ProcessBuilder(plan.argv()).directory(home.toFile()).redirectErrorStream(true);
        builder.environment().clear();
        builder.environment().putAll(Map.of("HOME", home.toString(), "PATH", "/usr/bin:/bin"));
        builder.environment().put(SessionPackages.PYTHON_ENVIRONMENT, directory + "/shared");
        builder.environment().putAll(variables);
        Process process = builder.start();
        List<String> lines = process.inputReader(StandardCharsets.UTF_8).lines().toList();
        assertThat(process.waitFor()).as(lines.toString()).isZero();
        return lines;
    }
}
