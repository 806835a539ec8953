package org.carrel.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.carrel.base.Alert;
import org.carrel.cluster.store.ReplicatedStore;
import org.carrel.support.MergeLaws;
import org.carrel.support.Stores;
import org.carrel.support.TestClock;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RevocationsTest {
    @TempDir
    Path directory;

    private final TestClock clock = new TestClock();
    private Revocations revocations;

    @BeforeEach
    void open() throws IOException {
        revocations = new Revocations(ReplicatedStore.open(directory, clock), clock);
    }

    @Test
    void a_sign_out_applies_immediately_and_survives_a_crash() throws IOException {
        Instant issued = clock.instant();
        revocations.revoke("a");
        assertThat(revocations.isRevoked("a", issued)).isTrue();
        assertThat(revocations.isRevoked("b", issued)).isFalse();
        open(); // Reopen the store without closing it, to simulate a crash.
        assertThat(revocations.isRevoked("a", issued)).isTrue();
        assertThat(revocations.isRevoked("b", issued)).isFalse();
    }

    @Test
    void expired_revocations_are_removed() throws IOException {
        revocations.revoke("a");
        clock.advance(Revocations.RETENTION.plusSeconds(1));
        open();
        assertThat(revocations.records().signOuts().all().size()).isZero();
    }

    @Test
    @Tag("slow")
    void many_sign_outs_raise_a_warning_until_they_expire() throws IOException {
        ReplicatedStore store = Stores.inMemory(clock);
        Map<String, Instant> many = new HashMap<>();
        for (int i = 0; i < Revocations.MAX_SIGN_OUTS / 5 * 4; i++) many.put("login" + i, clock.instant());
        new Revocations(store, clock).records().signOuts().merge(many);
        assertThat(store.activeAlerts()).extracting(Alert::subject).containsExactly("recent-sign-outs");
        clock.advance(Revocations.RETENTION);
        assertThat(store.activeAlerts()).isEmpty();
    }

    @Test
    @Tag("slow")
    void too_many_revocations_end_the_oldest_sign_ins_of_all_users() throws IOException {
        Map<String, Instant> many = new HashMap<>();
        for (int i = 0; i < Revocations.MAX_SIGN_OUTS; i++)
            many.put("login" + i, clock.instant().plusSeconds(i / 1000));
        revocations.records().signOuts().merge(many);
        open();
        clock.advance(Duration.ofSeconds(60));
        Instant old = clock.instant().minusSeconds(60);
        assertThat(revocations.isRevoked("innocent", old)).isFalse();
        revocations.revoke("one-more");
        assertThat(revocations.records().signOuts().all().size())
                .as("the next sign-outs need no new cutoff")
                .isLessThanOrEqualTo(Revocations.MAX_SIGN_OUTS - 1_000);
        assertThat(revocations.isRevoked("login0", old)).isTrue();
        assertThat(revocations.isRevoked("innocent", old))
                .as("too strict rather than too lax")
                .isTrue();
        assertThat(revocations.isRevoked("innocent", clock.instant())).isFalse();
        assertThat(revocations.isRevoked("one-more", clock.instant())).isTrue();
        open();
        assertThat(revocations.isRevoked("login0", old)).isTrue();
        assertThat(revocations.isRevoked("one-more", clock.instant())).isTrue();
    }

    @Test
    void a_truncated_last_line_is_ignored_but_other_damage_prevents_startup() throws IOException {
        revocations.revoke("a");
        Path file = directory.resolve("sign-outs.jsonl");
        Files.writeString(file, Files.readString(file) + "{\"key");
        open();
        assertThat(revocations.isRevoked("a", clock.instant())).isTrue();
        Files.writeString(file, "garbage\n");
        assertThatThrownBy(this::open).hasMessageContaining("damaged");
    }

    @Test
    void sign_outs_from_all_browsers_converge_in_any_order() {
        List<String> spared = List.of("", "a", "b", "c");
        MergeLaws.check(
                UserSignOuts.NONE,
                UserSignOuts::merged,
                (known, _, random) ->
                        known.plus(Instant.ofEpochSecond(random.nextInt(5)), spared.get(random.nextInt(4))));
    }
}
