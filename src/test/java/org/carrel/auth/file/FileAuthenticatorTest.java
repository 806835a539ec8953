package org.carrel.auth.file;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.carrel.auth.Authenticator;
import org.carrel.auth.Authenticator.Credentials;
import org.carrel.auth.AuthenticatorContract;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FileAuthenticatorTest extends AuthenticatorContract {
    private static final PasswordHash HASH = PasswordHash.of(PASSWORD);

    @TempDir
    Path directory;

    private UsersFile usersFile;

    @BeforeEach
    void open() throws IOException {
        Path file = directory.resolve("users");
        Files.writeString(file, UsersFileContent.line(ADA, HASH, Set.of("stats")) + "\n");
        usersFile = UsersFile.open(file);
    }

    @AfterEach
    void close() {
        usersFile.close();
    }

    @Override
    protected Authenticator authenticator() {
        return new FileAuthenticator(usersFile, _ -> Optional.empty(), usersFile, _ -> false);
    }

    @Test
    void the_response_time_does_not_reveal_whether_a_user_exists() throws Exception {
        Authenticator authenticator = authenticator();
        List<Long> known = new ArrayList<>();
        List<Long> unknown = new ArrayList<>();
        for (int i = 0; i < 5; i++) {
            known.add(nanos(authenticator, "ada"));
            unknown.add(nanos(authenticator, "nobody" + i));
        }
        // Compare the fastest attempts. Without the decoy hash, the ratio would be about 0.001. Tighter bounds would
        // make the test depend on the machine's load.
        double ratio = (double) Collections.min(unknown) / Collections.min(known);
        assertThat(ratio).isBetween(0.4, 2.5);
    }

    private static long nanos(Authenticator authenticator, String user) throws InterruptedException {
        long start = System.nanoTime();
        authenticator.authenticate(new Credentials(user, "wrong"));
        return System.nanoTime() - start;
    }
}
