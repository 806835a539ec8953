package org.carrel.server.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import org.carrel.main.Features;
import org.carrel.support.Needs;
import org.carrel.support.RStudioServerDouble;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

@Needs(Needs.Thing.ROOT)
class AccountsCommandTest {
    private static final String ACCOUNT = "carrel-t-heir";
    /// A UID that no other Carrel instance on this machine uses.
    private static final int OLD_UID = 74_322;

    @Test
    void file_ownership_changes_only_after_confirmation(@TempDir Path directory) throws Exception {
        Path home = Files.createDirectories(directory.resolve("state/homes/ada"));
        Files.setAttribute(home, "unix:uid", OLD_UID);
        Files.setAttribute(home, "unix:gid", OLD_UID);
        Files.writeString(directory.resolve("state/uids"), "ada " + OLD_UID + "\n");
        Path settings = Files.writeString(
                directory.resolve("carrel.yaml"),
                "{state-directory: state, sessions: {accounts: {ada: " + ACCOUNT + "}}}");
        RStudioServerDouble.makeAccount(ACCOUNT, directory);
        try {
            assertThat(accounts("--config=" + settings)).isZero();
            assertThat(accounts("--config=" + settings, "--adopt"))
                    .as("where nobody can be asked")
                    .isOne();
            assertThat(Files.getAttribute(home, "unix:uid")).isEqualTo(OLD_UID);

            assertThat(accounts("--config=" + settings, "--adopt", "--yes")).isZero();
            assertThat(Files.getOwner(home)).hasToString(ACCOUNT);
        } finally {
            RStudioServerDouble.removeAccount(ACCOUNT);
        }
    }

    private static int accounts(String... arguments) {
        return new CommandLine(new AccountsCommand(Features.ALL))
                .setExecutionExceptionHandler((_, _, _) -> 1)
                .execute(arguments);
    }
}
