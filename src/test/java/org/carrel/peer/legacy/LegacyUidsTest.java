package org.carrel.peer.legacy;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.UserId;
import org.carrel.support.AuthNode;
import org.carrel.support.TestClock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LegacyUidsTest {
    private static final UserId ADA = new UserId("ada");

    @TempDir
    Path state;

    @ParameterizedTest
    @ValueSource(strings = {"uids", "uids-copy"})
    void after_an_upgrade_a_newcomer_does_not_inherit_the_home_of_an_earlier_user(String file) throws Exception {
        createLedger();
        assertThat(newcomerInherits(file)).isFalse();
    }

    @Test
    void a_new_installation_gives_existing_homes_to_its_first_users() throws Exception {
        assertThat(newcomerInherits("uids-copy")).isTrue();
    }

    @Test
    void names_are_not_reserved_at_later_starts() throws Exception {
        createLedger();
        Files.createDirectories(state.resolve("auth"));
        RetiredFiles.retire(state, List.of());
        assertThat(newcomerInherits("uids-copy")).isTrue();
    }

    private void createLedger() throws Exception {
        Files.createFile(Files.createDirectories(state.resolve("ledger")).resolve("ledger.db"));
    }

    private boolean newcomerInherits(String file) throws Exception {
        Files.writeString(state.resolve(file), "_service.site 70000\nada 70001\n");
        AuthNode node = new AuthNode(state.resolve("node"), new TestClock());
        new LegacyUids(node.registry).importFiles(state);
        AccountId ofHome = node.registry.idOf(ADA);
        node.users.add(ADA, Optional.empty(), Set.of());
        return node.registry.owns(ADA, ofHome);
    }
}
