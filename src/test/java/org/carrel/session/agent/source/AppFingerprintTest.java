package org.carrel.session.agent.source;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.domain.app.App;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.Audience;
import org.carrel.domain.idle.IdlePolicy;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.machine.Resources;
import org.carrel.session.agent.FakeKind;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AppFingerprintTest {
    @TempDir
    Path directory;

    private String digest() {
        App app = new App(
                new AppId("desk"),
                FakeKind.ID,
                "desk",
                "",
                Optional.of(directory.toString()),
                List.of("answers"),
                Map.of(),
                Resources.NONE,
                Audience.EVERYBODY,
                IdlePolicy.DEFAULT,
                App.DEFAULT_START_TIMEOUT);
        return AppFingerprint.digest(
                new NodeName("n1"), app, new FakeKind(), Optional.empty(), AppFingerprint.listFiles(app));
    }

    /// The app's directory may also contain a package library or a virtual environment.
    @Test
    void detects_an_app_change_among_thousands_of_other_files() throws IOException {
        for (String library : List.of("a/b", "b/c")) {
            Path deep = Files.createDirectories(directory.resolve(library));
            for (int i = 0; i < 3000; i++) Files.createFile(deep.resolve("f" + i));
        }
        for (int i = 0; i < 20; i++) {
            String before = digest();
            Files.writeString(directory.resolve("module" + i + ".R"), "1");
            assertThat(digest()).isNotEqualTo(before);
        }
    }

    @Test
    void includes_linked_files_but_not_hidden_files(@TempDir Path elsewhere) throws IOException {
        Path app = Files.writeString(elsewhere.resolve("real.R"), "1");
        Files.createSymbolicLink(directory.resolve("app.R"), app);
        String before = digest();
        Files.writeString(directory.resolve(".Rhistory"), "1");
        assertThat(digest()).isEqualTo(before);
        Path written = Files.createDirectory(elsewhere.resolve("data"));
        Files.createSymbolicLink(directory.resolve("data"), written);
        before = digest();
        Files.writeString(written.resolve("new"), "1");
        assertThat(digest()).as("where the app writes").isEqualTo(before);
        Files.writeString(app, "12");
        assertThat(digest()).isNotEqualTo(before);
    }
}
