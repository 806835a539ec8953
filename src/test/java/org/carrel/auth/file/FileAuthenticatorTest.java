package org.carrel.auth.file;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.carrel.auth.Authenticator;
import org.carrel.auth.Authenticator.Credentials;
import org.carrel.auth.AuthenticatorContract;
import org.carrel.domain.user.UserId;
import org.carrel.domain.user.UserProfile;
import org.carrel.support.AuthNode;
import org.carrel.support.TestClock;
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
        return new FileAuthenticator(usersFile, _ -> Optional.empty(), _ -> Optional.empty(), usersFile, _ -> false);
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

    @Test
    void an_address_from_a_class_list_signs_in_its_oldest_account_and_blocks_no_provider() throws Exception {
        TestClock clock = new TestClock();
        AuthNode node = new AuthNode(directory, clock);
        for (UserId user : List.of(new UserId("zoe"), new UserId("later"))) {
            node.users.add(user, Optional.of(HASH), Set.of());
            node.users.profiles().set(node.registry.idOf(user), new UserProfile("", "Zoe+r@uni.example", ""));
            clock.advance(Duration.ofMinutes(1));
        }
        var authenticator = new FileAuthenticator(
                usersFile, node.registry::passwordEntry, node.registry::nameByListedAddress, node.registry, _ -> false);
        assertThat(authenticator.authenticate(new Credentials("zoe+r@UNI.example", PASSWORD)))
                .isEqualTo(new Authenticator.Verdict.Authenticated(
                        node.registry.find(new UserId("zoe")).orElseThrow()));
        assertThat(authenticator.authenticate(new Credentials("zoe+r@uni.example", "wrong")))
                .isEqualTo(new Authenticator.Verdict.WrongForAlias());
    }

    private static long nanos(Authenticator authenticator, String user) throws InterruptedException {
        long start = System.nanoTime();
        authenticator.authenticate(new Credentials(user, "wrong"));
        return System.nanoTime() - start;
    }
}
