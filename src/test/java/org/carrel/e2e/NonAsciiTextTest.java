package org.carrel.e2e;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.carrel.support.ProgramJar;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests non-ASCII text with a release that its launch script starts in an empty environment. Services have no locale
/// at boot, and without a locale Java supports only ASCII.
@Tag("real")
class NonAsciiTextTest {
    /// The installation directory, relative to the test's directory.
    private static final String INSTALL_DIRECTORY = "Büro Rechner/carrel für alle";

    @Test
    void non_ascii_settings_reach_a_session_unchanged() throws Exception {
        try (RunningCarrel carrel = RunningCarrel.prepared("""
                apps:
                  uebung:
                    kind: web
                    path: Übung – 数
                    env: {KURS: Größe}
                    command: [sh, -c, 'echo "$1 $KURS ${PWD##*/}"; exec sleep 60', sh, Žluťoučký, "{socket}"]
                """, "--end-sessions")) {
            Path directory = Files.createDirectory(carrel.state().resolve("Übung – 数"));
            Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
            carrel.program = inEmptyEnvironment(carrel.state());
            carrel.startAgain();
            carrel.send("ada", "POST", "/api/v1/sessions", "{\"app\":\"uebung\"}");
            RunningCarrel.await(
                    "the session's first line",
                    () -> logs(carrel.state()).contains("Žluťoučký Größe " + directory.getFileName() + "\n"));
        }
    }

    @Test
    void command_output_is_utf_8(@TempDir Path box) throws Exception {
        Path file = Files.writeString(box.resolve("application.yml"), """
                proxy:
                  title: Übungen für alle – 数
                  specs:
                  - {id: hello, display-name: Žluťoučký, container-image: hello}
                """);
        List<String> command = Stream.concat(
                        inEmptyEnvironment(box).stream(), Stream.of("import", "shinyproxy", file.toString()))
                .toList();
        Process process = new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        assertThat(new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                .contains("Žluťoučký");
    }

    /// Installs a release and returns the command that runs it in an empty environment, without Carrel's arguments.
    private static List<String> inEmptyEnvironment(Path below) throws IOException {
        Path home = Files.createDirectories(below.resolve(INSTALL_DIRECTORY));
        for (Path made = home; !made.equals(below); made = made.getParent())
            Files.setPosixFilePermissions(made, PosixFilePermissions.fromString("rwxr-xr-x"));
        Path program = Files.createDirectory(home.resolve("program"));
        Files.copy(Path.of("carrel"), home.resolve("carrel"));
        Files.createSymbolicLink(
                program.resolve("lib"), Path.of("target", "lib").toAbsolutePath());
        Files.createSymbolicLink(
                program.resolve("carrel.jar"), Path.of(ProgramJar.classPath().split(":")[0]));
        // Skip building the startup cache, which takes a minute and does not affect the result.
        Path tools = Files.createDirectory(home.resolve("tools"));
        Path timeout = Files.writeString(tools.resolve("timeout"), "#!/bin/sh\nexit 1\n");
        Files.setPosixFilePermissions(timeout, PosixFilePermissions.fromString("rwxr-xr-x"));
        return List.of(
                "/usr/bin/env",
                "-i",
                "PATH=" + tools + ":/usr/bin:/bin",
                "CARREL_JAVA_HOME=" + System.getProperty("java.home"),
                home.resolve("carrel").toString());
    }

    private static String logs(Path state) {
        try (Stream<Path> all = Files.walk(state.resolve("n"))) {
            return all.filter(file -> file.endsWith("log") && Files.isRegularFile(file))
                    .map(NonAsciiTextTest::text)
                    .collect(Collectors.joining());
        } catch (IOException | UncheckedIOException changing) {
            return "";
        }
    }

    private static String text(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException gone) {
            return "";
        }
    }
}
