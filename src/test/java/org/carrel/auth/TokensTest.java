package org.carrel.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntFunction;
import org.carrel.api.TokenAnswer;
import org.carrel.api.TokenInfo;
import org.carrel.auth.identity.Accounts;
import org.carrel.auth.registry.UserRegistry;
import org.carrel.cluster.store.ReplicatedStore;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.RegisteredUser;
import org.carrel.domain.user.Scope;
import org.carrel.domain.user.UserId;
import org.carrel.support.Allocations;
import org.carrel.support.TestClock;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TokensTest {
    private static final UserId ADA = new UserId("ada");
    private static final UserId BEN = new UserId("ben");
    private static final Duration DAY = Duration.ofDays(1);

    @TempDir
    Path directory;

    private final TestClock clock = new TestClock();
    private ReplicatedStore opened;
    private Tokens tokens;

    @BeforeEach
    void open() throws IOException {
        opened = ReplicatedStore.open(directory, clock);
        tokens = new Tokens(opened, Accounts.BY_NAME, clock);
    }

    @Test
    void a_token_keeps_its_user_and_scopes_after_a_restart() throws IOException {
        TokenAnswer made = tokens.create(ADA, Set.of(Scope.USE, Scope.METRICS), DAY);
        open();
        assertThat(tokens.find(made.token()))
                .contains(new Tokens.Holder(ADA, Set.of(Scope.USE, Scope.METRICS), Secrets.digest(made.token())));
        assertThat(made.token()).matches("carrel_[A-Za-z0-9_-]{43}");
        assertThat(made.scopes()).containsExactly("metrics", "use");
    }

    @Test
    void a_client_generated_token_is_valid_and_cannot_be_registered_again_once_revoked() throws IOException {
        String token = Tokens.PREFIX + Secrets.random();
        String digest = Secrets.digest(token);
        assertThat(tokens.registerDigest(ADA, Set.of(Scope.USE), DAY, digest)).isPresent();
        assertThat(tokens.find(token)).contains(new Tokens.Holder(ADA, Set.of(Scope.USE), digest));
        assertThat(tokens.registerDigest(BEN, Set.of(Scope.USE), DAY, digest)).isEmpty();
        tokens.revoke(ADA, digest.substring(0, 12));
        assertThat(tokens.registerDigest(ADA, Set.of(Scope.USE), DAY, digest)).isEmpty();
    }

    @Test
    void a_content_token_is_not_stored_where_older_nodes_look_for_tokens() throws IOException {
        String token = tokens.create(ADA, Set.of(Scope.CONTENT), DAY).token();
        String digest = Secrets.digest(token);
        assertThat(tokens.records().all()).hasSize(1).doesNotContainKeys(digest, Secrets.digest("publish " + digest));
        assertThat(tokens.registerDigest(BEN, Set.of(Scope.USE), DAY, digest)).isEmpty();
    }

    @Test
    void a_content_token_keeps_its_scope_when_an_older_node_returns_it_without_scopes() throws IOException {
        String token = tokens.create(ADA, Set.of(Scope.CONTENT), DAY).token();
        String key = tokens.find(token).orElseThrow().digest();
        TokenRecord stored = tokens.records().get(key).orElseThrow();
        tokens.records()
                .merge(Map.of(
                        key,
                        new TokenRecord(
                                ADA,
                                Optional.empty(),
                                List.of(),
                                stored.created(),
                                stored.expires(),
                                Optional.empty(),
                                false)));
        assertThat(tokens.find(token)).contains(new Tokens.Holder(ADA, Set.of(Scope.CONTENT), key));
    }

    @Test
    void the_token_file_is_private_and_contains_no_plaintext_tokens() throws IOException {
        TokenAnswer made = tokens.create(ADA, Set.of(Scope.USE), DAY);
        Path file = directory.resolve("tokens.jsonl");
        assertThat(Files.readString(file)).doesNotContain(made.token().substring(7));
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                .isEqualTo("rw-------");
    }

    @Test
    void a_token_expires_on_time() throws IOException {
        TokenAnswer made = tokens.create(ADA, Set.of(Scope.USE), DAY);
        clock.advance(DAY.minusSeconds(1));
        assertThat(tokens.find(made.token())).isPresent();
        clock.advance(Duration.ofSeconds(1));
        assertThat(tokens.find(made.token())).isEmpty();
        assertThat(tokens.list(ADA)).isEmpty();
    }

    @Test
    void only_the_owner_can_revoke_a_token_and_revocation_is_immediate() throws IOException {
        TokenAnswer made = tokens.create(ADA, Set.of(Scope.USE), DAY);
        TokenInfo shown = tokens.list(ADA).getFirst();
        assertThat(made.token()).doesNotContain(shown.id());
        assertThat(tokens.list(BEN)).isEmpty();
        assertThat(tokens.revoke(BEN, shown.id())).isFalse();
        assertThat(tokens.find(made.token())).isPresent();
        assertThat(tokens.revoke(ADA, shown.id())).isTrue();
        assertThat(tokens.find(made.token())).isEmpty();
        open();
        assertThat(tokens.find(made.token())).isEmpty();
    }

    @Test
    void the_token_that_expires_first_is_evicted_at_the_per_user_limit() throws IOException {
        TokenAnswer first = tokens.create(ADA, Set.of(Scope.USE), Duration.ofHours(1));
        for (int i = 0; i < Tokens.MAX_PER_USER; i++) tokens.create(ADA, Set.of(Scope.USE), DAY);
        assertThat(tokens.list(ADA)).hasSize(Tokens.MAX_PER_USER);
        assertThat(tokens.find(first.token())).isEmpty();
    }

    @Test
    void the_cost_of_a_new_token_does_not_grow_with_valid_expired_or_revoked_tokens() throws IOException {
        long alone = Allocations.of(() -> tokens.create(BEN, Set.of(Scope.USE), DAY));
        receive(10_000, _ -> tokenOf(ADA));
        clock.advance(DAY);
        receive(1_000, _ -> tokenOf(ADA).revoke());
        receive(1_000, i -> tokenOf(new UserId("u" + i)));
        assertThat(Allocations.of(() -> tokens.create(ADA, Set.of(Scope.USE), DAY)))
                .isLessThan(2 * alone);
    }

    @Test
    void the_total_limit_follows_revocations_and_the_clock_in_both_directions() throws IOException {
        tokens.create(BEN, Set.of(Scope.USE), DAY);
        receive(Tokens.MAX_TOKENS - 1, i -> tokenOf(new UserId("u" + i)));
        assertThat(opened.activeAlerts()).singleElement().asString().contains("valid-tokens");
        assertThatThrownBy(() -> tokens.create(ADA, Set.of(Scope.USE), DAY)).hasMessageContaining("limit of 50000");
        tokens.revoke(BEN, tokens.list(BEN).getFirst().id());
        tokens.create(BEN, Set.of(Scope.USE), DAY);
        clock.advance(DAY);
        tokens.create(ADA, Set.of(Scope.USE), DAY);
        clock.advance(DAY.negated());
        assertThat(tokens.list(BEN)).hasSize(1);
        assertThatThrownBy(() -> tokens.create(ADA, Set.of(Scope.USE), DAY)).hasMessageContaining("limit of 50000");
    }

    @Test
    void tokens_are_listed_under_the_new_name_of_a_renamed_account() throws IOException {
        ReplicatedStore store = ReplicatedStore.open(directory, clock);
        UserRegistry registry = new UserRegistry(store, clock);
        tokens = new Tokens(store, registry, clock);
        AccountId newer = new AccountId("ada~bbbbbbbbbb");
        AccountId older = new AccountId("ada~aaaaaaaaaa");
        registry.records().merge(Map.of(newer.value(), RegisteredUser.of(newer, 0, clock.instant(), Optional.empty())));
        tokens.create(ADA, Set.of(Scope.USE), DAY);
        registry.records()
                .merge(Map.of(
                        older.value(),
                        RegisteredUser.of(older, 0, clock.instant().minus(DAY), Optional.empty())));
        assertThat(tokens.list(ADA)).isEmpty();
        assertThat(tokens.list(registry.nameOf(newer).orElseThrow())).hasSize(1);
    }

    private TokenRecord tokenOf(UserId user) {
        Instant now = clock.instant();
        return new TokenRecord(user, Optional.empty(), List.of("use"), now, now.plus(DAY), Optional.empty(), false);
    }

    private void receive(int count, IntFunction<TokenRecord> token) {
        Map<String, TokenRecord> received = new HashMap<>();
        for (int i = 0; i < count; i++) received.put(Secrets.random(), token.apply(i));
        tokens.records().merge(received);
    }

    @Test
    void malformed_and_unknown_tokens_are_not_found() {
        for (String text :
                new String[] {"", "carrel_", "carrel_" + "a".repeat(43), "x".repeat(50), "carrel_" + "a".repeat(10_000)
                }) assertThat(tokens.find(text)).isEmpty();
    }

    @Test
    void a_damaged_file_prevents_startup_with_recovery_instructions() throws IOException {
        tokens.create(ADA, Set.of(Scope.USE), DAY);
        Files.writeString(directory.resolve("tokens.jsonl"), "{\"key\":\"dig\n");
        assertThatThrownBy(this::open).hasMessageContaining("any tokens in the damaged file are lost");
    }
}
