package org.carrel.launch.root.files;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import org.carrel.support.Await;
import org.carrel.support.Needs;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Compares an app with a working copy that the real `copy.pl` has made.
@Needs(Needs.Thing.PERL)
class ChangedOriginalsTest {
    @TempDir
    Path app;

    @TempDir
    Path tmp;

    @BeforeEach
    void createApp() throws IOException {
        for (String directory : List.of("data", "renv")) Files.createDirectory(app.resolve(directory));
        for (String file : List.of("app.R", "carrel.yaml", "data/a b.csv", "data/old.csv", "renv/lock"))
            Files.writeString(app.resolve(file), "1");
    }

    @Test
    void reports_changed_added_and_deleted_files() throws Exception {
        copy("copy-all");
        Files.writeString(app.resolve("data/a b.csv"), "22");
        Files.writeString(app.resolve("data/new.csv"), "1");
        Files.delete(app.resolve("data/old.csv"));
        assertThat(changed()).containsExactly("data/a b.csv", "data/new.csv", "data/old.csv");
    }

    @Test
    void reports_a_replacement_that_has_the_same_size_and_an_earlier_time() throws Exception {
        copy("copy-all");
        Await.until("a second has passed since the copy", Duration.ofSeconds(20), () -> {
            Files.setLastModifiedTime(Files.writeString(app.resolve("app.R"), "2"), FileTime.fromMillis(0));
            return changed().equals(List.of("app.R"));
        });
    }

    @Test
    void ignores_the_sessions_own_changes_and_linked_files_and_settings() throws Exception {
        copy("copy-all");
        Files.writeString(tmp.resolve("carrel-app/copy/app.R"), "22");
        Files.delete(tmp.resolve("carrel-app/copy/data/old.csv"));
        for (String file : List.of("renv/lock", "renv/new", "carrel.yaml", ".app.R.swp"))
            Files.writeString(app.resolve(file), "22");
        assertThat(changed()).isEmpty();
    }

    @Test
    void reports_nothing_if_the_session_runs_in_the_original_directory() throws Exception {
        copy("keep-writable");
        Files.writeString(app.resolve("app.R"), "22");
        assertThat(changed()).isEmpty();
    }

    private void copy(String mode) throws Exception {
        Path script =
                Path.of("src/main/resources/session/kind/workingcopy/copy.pl").toAbsolutePath();
        ProcessBuilder perl = new ProcessBuilder("perl", script.toString(), mode, "true").directory(app.toFile());
        perl.environment().put("TMPDIR", tmp.toString());
        assertThat(perl.start().waitFor()).isZero();
    }

    private List<String> changed() throws IOException {
        return ChangedOriginals.find(tmp, OptionalInt.empty());
    }
}
