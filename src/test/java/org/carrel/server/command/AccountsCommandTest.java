package org.carrel.server.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import org.carrel.support.Needs;
import org.carrel.support.RStudioServerDouble;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

@Needs(Needs.Thing.ROOT)
class AccountsCommandTest {
    private static final String ACCOUNT = "carrel-t-heir";
    /// of no other Carrel on this machine
    private static final int BEFORE = 74_322;

    @Test
    void files_are_handed_over_only_after_a_yes(@TempDir Path directory) throws Exception {
        Path home = Files.createDirectories(directory.resolve("state/homes/ada"));
        Files.setAttribute(home, "unix:uid", BEFORE);
        Files.setAttribute(home, "unix:gid", BEFORE);
        Files.writeString(directory.resolve("state/uids"), "ada " + BEFORE + "\n");
        Path settings = Files.writeString(
                directory.resolve("carrel.yaml"),
                "{state-directory: state, sessions: {accounts: {ada: " + ACCOUNT + "}}}");
        RStudioServerDouble.makeAccount(ACCOUNT, directory);
        try {
            assertThat(accounts("--config=" + settings)).isZero();
            assertThat(accounts("--config=" + settings, "--adopt"))
                    .as("where nobody can be asked")
                    .isOne();
            assertThat(Files.getAttribute(home, "unix:uid")).isEqualTo(BEFORE);

            assertThat(accounts("--config=" + settings, "--adopt", "--yes")).isZero();
            assertThat(Files.getOwner(home)).hasToString(ACCOUNT);
        } finally {
            RStudioServerDouble.removeAccount(ACCOUNT);
        }
    }

    private static int accounts(String... words) {
        return new CommandLine(new AccountsCommand())
                .setExecutionExceptionHandler((_, _, _) -> 1)
                .execute(words);
    }
}
