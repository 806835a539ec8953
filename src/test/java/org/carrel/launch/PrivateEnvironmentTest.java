package org.carrel.launch;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.carrel.domain.app.SecretValue;
import org.carrel.domain.machine.Endpoint;
import org.carrel.domain.machine.ResourceLimits;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.user.UserId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PrivateEnvironmentTest {
    @TempDir
    Path box;

    @Test
    void variables_arrive_unchanged_and_do_not_appear_on_the_command_line() throws Exception {
        String secret = "it's $(id) `id` \\ \"ü\"\n😀" + "'".repeat(30_000) + "\n";
        Path directory = Files.createDirectory(box.resolve("ben's app"));
        LaunchSpec spec = PrivateEnvironment.wrap(
                new LaunchSpec(
                        new SessionId("a".repeat(SessionId.LENGTH)),
                        new UserId("ada"),
                        List.of("sh", "-c", "printf '%s|' \"$DB\" \"$R_LIBS\" \"$(pwd)\""),
                        Map.of("R_LIBS", "ours"),
                        directory.toString(),
                        new Endpoint.Unix("/s"),
                        Map.of(),
                        new ResourceLimits(0, 0, 0)),
                Map.of("DB", new SecretValue(secret), "R_LIBS", new SecretValue("theirs")),
                box);
        for (var file : spec.program().files().entrySet()) {
            assertThat(file.getValue().length()).isLessThan(64 * 1024);
            Files.writeString(box.resolve(file.getKey()), file.getValue());
        }

        byte[] output = new ProcessBuilder(spec.program().argv())
                .start()
                .getInputStream()
                .readAllBytes();

        assertThat(new String(output, StandardCharsets.UTF_8)).isEqualTo(secret + "|ours|" + directory + "|");
        assertThat(spec.program().argv() + " " + spec.program().environment()
                        + spec.program().directory())
                .doesNotContain("it's", "ours", "ben's");
    }
}
