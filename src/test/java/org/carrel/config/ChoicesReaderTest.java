package org.carrel.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import org.carrel.domain.app.App;
import org.carrel.domain.app.Choice;
import org.carrel.domain.app.Selection;
import org.carrel.domain.machine.Resources;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ChoicesReaderTest {
    @TempDir
    Path directory;

    @Test
    void reads_options_and_their_overrides() {
        App app = new SettingsFixture(directory)
                .file("""
                apps:
                  desk:
                    kind: web
                    image: "r:1"
                    choices:
                      size:
                        title: Size
                        options:
                          small:
                          large: {title: Large one, memory: 4G, cpu: 2, gpus: 1, groups: [analysts], image: "r:2"}
                      dataset: {options: [iris, cars]}
                """)
                .settings()
                .catalog()
                .apps()
                .getFirst();
        assertThat(app.choices().offered()).extracting(Choice::name).containsExactly("size", "dataset");
        Choice size = app.choices().offered().getFirst();
        assertThat(size.options()).extracting(Choice.Option::title).containsExactly("small", "Large one");
        assertThat(size.options().getLast().audience().groups()).isEqualTo(Set.of("analysts"));
        App large = app.withSelection(Selection.parse("size=large,dataset=cars"));
        assertThat(large.demand()).isEqualTo(new Resources(2000, 4L << 30, 1));
        assertThat(large.launching().container().orElseThrow().image()).isEqualTo("r:2");
        assertThat(large.environment()).containsEntry("CARREL_CHOICE_DATASET", "cars");
    }

    @Test
    void reports_invalid_choices() {
        assertThat(new SettingsFixture(directory).file("""
                apps:
                  a: {kind: web, choices: {on: {options: [x]}, empty: {title: Nothing}}}
                  b: {kind: web, choices: {size: {options: {large: {groups: [g]}, small: }}}}
                  c: {kind: web, choices: {size: {options: {x: {memory: 2G, memory-limit: 1G, image: i}}}}}
                  d: {kind: web, service: true, choices: {size: {options: [x]}}}
                  e: {kind: shiny, start: fork, gpus: 1}
                """).findings())
                .filteredOn(line -> line.contains("error"))
                .satisfiesExactly(
                        line -> assertThat(line).contains("apps.a.choices.on is not a valid choice name"),
                        line -> assertThat(line).contains("apps.a.choices.empty.options must list the options"),
                        line -> assertThat(line).contains("apps.b.choices.size.options must start with an option"),
                        line -> assertThat(line)
                                .contains("x.memory-limit must be at least as large as the `memory` setting (2G)"),
                        line -> assertThat(line)
                                .contains("x.image can only be used if the app itself has an `image` setting"),
                        line -> assertThat(line).contains("apps.d.choices cannot be used for a service"),
                        line -> assertThat(line).contains("apps.e.gpus cannot be used with forked or shared sessions"));
    }

    @Test
    void identifies_gpus_by_the_drivers_uuids() throws Exception {
        for (String slot : new String[] {"0000:0a:00.0", "0000:07:00.0"})
            Files.writeString(
                    Files.createDirectories(directory.resolve(slot)).resolve("information"),
                    "Model: \t\t NVIDIA A100\nGPU UUID: \t GPU-" + slot.charAt(6) + "\nDevice Minor: \t 0\n");
        NvidiaGpus gpus = new NvidiaGpus(directory);
        assertThat(gpus.count()).isEqualTo(2);
        assertThat(gpus.names(1)).containsExactly("GPU-7");
        assertThat(gpus.names(3)).as("what the driver doesn't know").containsExactly("0", "1", "2");
        assertThat(new NvidiaGpus(directory.resolve("none")).names(0)).isEmpty();
    }

    /// The driver reports this placeholder for a GPU that has not been used since boot.
    @Test
    void identifies_gpus_by_index_if_their_uuids_are_unknown() throws Exception {
        for (String slot : new String[] {"0000:07:00.0", "0000:0a:00.0"})
            Files.writeString(
                    Files.createDirectories(directory.resolve(slot)).resolve("information"),
                    "GPU UUID: \t GPU-????????-????-????-????-????????????\n");
        NvidiaGpus gpus = new NvidiaGpus(directory);
        assertThat(gpus.count()).isEqualTo(2);
        assertThat(gpus.names(2)).containsExactly("0", "1");
    }
}
