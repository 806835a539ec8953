package org.carrel.tools.startupcache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.carrel.api.ApiClient;
import org.carrel.api.ApiProtocol;
import org.carrel.api.TokenAnswer;
import org.carrel.api.TokenRequest;
import org.carrel.base.http.client.ServerAddress;
import org.carrel.main.Features;
import org.carrel.main.Main;
import org.carrel.support.ProgramJar;
import org.carrel.support.tier.FillsMachine;
import org.carrel.tools.demo.DemoNode;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests the training run that `./carrel build` performs to create the AOT cache.
@Tag("slow")
@FillsMachine
class WarmCommandTest {
    private static final int MAX_BASE_CLASSES = 9_500;

    @Test
    void a_training_run_completes_and_leaves_nothing_behind() throws Exception {
        Path beside = Files.createTempDirectory(Path.of("/tmp"), "w");
        List<Long> children = children();
        ByteArrayOutputStream errors = new ByteArrayOutputStream();
        PrintStream originalErr = System.err;
        System.setErr(new PrintStream(errors, true, StandardCharsets.UTF_8));
        try {
            assertThat(new WarmCommand(Features.ALL, Main.commands(Optional.empty())).run(beside))
                    .isZero();
        } finally {
            System.setErr(originalErr);
        }
        assertThat(errors.toString(StandardCharsets.UTF_8))
                .doesNotContain("could not complete the trial run", "startup cache before the upgrade");
        Files.delete(beside); // This fails unless the directory is empty.
        assertThat(children()).isEqualTo(children);
    }

    @Test
    void a_training_server_refuses_the_password_that_earlier_releases_published(@TempDir Path directory)
            throws Exception {
        WarmCommand.withServer(Features.ALL, directory, DemoNode.STANDALONE, Optional.empty(), server -> {
            ApiClient admin = ApiClient.withPassword(
                    ServerAddress.parse(server.portalAddress()), "admin", "warming-up".toCharArray());
            assertThatThrownBy(
                            () -> admin.post(ApiProtocol.TOKENS, new TokenRequest(null, null, null), TokenAnswer.class))
                    .hasMessageContaining("password");
        });
    }

    /// Each class costs every node about 7 KB of memory (ADR 79).
    @Test
    void the_base_layer_holds_only_what_an_idle_node_needs(@TempDir Path directory) throws Exception {
        Path log = directory.resolve("classes");
        List<String> command = new ArrayList<>(ProgramJar.command());
        command.add(1, "-Xlog:class+load:file=" + log + ":none");
        command.addAll(List.of("warm", "--base"));
        Process training = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(training.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(training.waitFor()).as(output).isZero();
        assertThat(output).contains("gateway listening").doesNotContain("could not complete the trial run");
        List<String> classes = Files.readAllLines(log);
        assertThat(classes.size()).isLessThan(MAX_BASE_CLASSES);
        assertThat(classes)
                .filteredOn(name -> name.matches("(org.apache.pekko|org.sqlite|org.postgresql|sun.security.ssl.SSL).*"))
                .isEmpty();
    }

    private static List<Long> children() {
        return ProcessHandle.current()
                .descendants()
                .filter(ProcessHandle::isAlive)
                .map(ProcessHandle::pid)
                .sorted()
                .toList();
    }
}
