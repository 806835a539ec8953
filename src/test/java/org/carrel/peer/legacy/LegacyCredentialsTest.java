package org.carrel.peer.legacy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.carrel.support.AuthNode.hash;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.carrel.auth.TokenRecord;
import org.carrel.auth.identity.SignedTokens.Claim;
import org.carrel.base.file.AtomicFile;
import org.carrel.base.json.Json;
import org.carrel.domain.machine.NodeId;
import org.carrel.domain.user.UserId;
import org.carrel.feature.users.UserInvitations;
import org.carrel.peer.legacy.LegacyCredentials.Response;
import org.carrel.peer.legacy.LegacyCredentials.SignOut;
import org.carrel.peer.legacy.LegacyCredentials.Token;
import org.carrel.support.AuthNode;
import org.carrel.support.Await;
import org.carrel.support.SigningClient;
import org.carrel.support.TestClock;
import org.carrel.support.TestRequest;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests importing and replicating tokens and sign-outs in data formats 1 and 2.
class LegacyCredentialsTest {
    private static final UserId ADA = new UserId("ada");
    private static final NodeId NODE = new NodeId("00000000000000aa");
    private static final LegacyCall.Caller GATEWAY = new LegacyCall.Caller(NODE, true, NODE);

    private final TestClock clock = new TestClock();

    @TempDir
    Path state;

    private AuthNode one;
    private AuthNode two;

    @BeforeEach
    void open() throws IOException {
        one = new AuthNode(state.resolve("auth"), clock);
        two = new AuthNode(state.resolve("auth"), clock);
        for (AuthNode node : List.of(one, two)) node.addToUsersFile(ADA);
    }

    private static Response all(AuthNode node) throws InterruptedException {
        return node.legacyCredentials.handle(GATEWAY, LegacyCursor.START);
    }

    private static void receive(AuthNode node, Response response) throws IOException {
        node.legacyCredentials.poll().orElseThrow().receive(Json.readResponse(Json.bytes(response), Response.class));
    }

    private static Response response(List<SignOut> signOuts, Instant cutoff, List<Token> tokens) {
        return new Response("", "run", 1, 0, signOuts, cutoff, tokens);
    }

    private void write(String file, String text) throws IOException {
        AtomicFile.replace(state.resolve(file), text.getBytes(UTF_8));
    }

    private void writeTokens(Token token) throws IOException {
        write("auth/tokens", """
                {"tokens": [{"digest": "%s", "user": "ada", "scopes": ["use"], "created": "%s", "expires": "%s"}]}
                """.formatted(token.digest(), token.created(), token.expires()));
    }

    @Test
    void tokens_sign_outs_and_revoked_links_pass_through_an_old_node() throws Exception {
        TestRequest signedOutEverywhere = one.signIn(ADA);
        TestRequest spared = one.signIn(ADA);
        one.auth.signOutEverywhere(ADA, spared);
        TestRequest signedOut = one.signIn(ADA);
        one.auth.signOut(signedOut);
        TestRequest revoked = one.token(ADA);
        one.auth.tokens().revoke(ADA, one.auth.tokens().list(ADA).getFirst().id());
        List<TestRequest> valid = List.of(spared, one.token(ADA), one.signIn(ADA));
        String link =
                one.invitations.createForGroup("class", 5, Duration.ofDays(1)).code();
        one.invitations.revokeGroupLinks("class");
        assertThat(all(one).tokens())
                .allSatisfy(token -> assertThat(token.digest()).hasSize(43));

        receive(two, all(one));
        receive(one, all(two));
        for (AuthNode node : List.of(one, two)) {
            assertThat(List.of(signedOutEverywhere, signedOut, revoked))
                    .allSatisfy(it -> assertThat(node.identify(it)).isEmpty());
            assertThat(valid).allSatisfy(it -> assertThat(node.identify(it)).isPresent());
            assertThat(node.invitations.find(link)).isInstanceOf(UserInvitations.Status.Invalid.class);
        }
    }

    @Test
    void a_long_list_is_sent_in_batches_that_make_the_old_node_poll_again() throws Exception {
        List<SignOut> many = new ArrayList<>();
        for (int i = 0; i < 510; i++) many.add(new SignOut("login" + i, 0));
        receive(one, response(many, null, List.of()));
        Response first = all(one);
        Response second = one.legacyCredentials.handle(GATEWAY, new LegacyCursor(first.run(), first.position(), 0));
        assertThat(List.of(first.facts(), second.facts())).containsExactly(1_000, 10);
        assertThat(first.signedOut().size() + second.signedOut().size()).isEqualTo(510);
    }

    @Test
    void ignores_invalid_tokens_sign_outs_and_cutoffs() throws Exception {
        TestRequest request = one.signIn(ADA);
        Instant now = clock.instant();
        receive(
                one,
                response(
                        List.of(new SignOut("x\n1 *", 0), new SignOut("", 0)),
                        now.plus(Duration.ofDays(1)),
                        List.of(
                                new Token("short", "ada", List.of("use"), now, now.plusSeconds(100), false, null),
                                new Token(
                                        "a".repeat(43),
                                        "ada",
                                        List.of("use"),
                                        now,
                                        now.plus(Duration.ofDays(400)),
                                        false,
                                        null),
                                new Token(
                                        "b".repeat(43),
                                        "ada",
                                        List.of("use"),
                                        now.minusSeconds(100),
                                        now.minusSeconds(1),
                                        false,
                                        null))));
        assertThat(all(one).facts()).isZero();
        assertThat(one.identify(request))
                .as("a cutoff in the future would lock everybody out")
                .isPresent();
    }

    @Test
    void a_cutoff_passes_through_an_old_node() throws Exception {
        TestRequest request = one.signIn(ADA);
        clock.advance(Duration.ofSeconds(10));
        one.auth.revocations().refuseBefore(clock.instant());
        receive(two, all(one));
        assertThat(two.identify(request)).isEmpty();
    }

    @Test
    void token_fields_that_an_old_node_omits_are_restored_from_a_new_node() throws Exception {
        SigningClient client = SigningClient.ONE;
        one.auth.tokens().registerSigned(ADA, AuthNode.digest(client.token()), client.key());
        Token whole = all(one).tokens().getFirst();
        Response bare = response(
                List.of(),
                null,
                List.of(new Token(whole.digest(), "ada", List.of(), whole.created(), whole.expires(), false, null)));

        receive(two, bare);
        assertThat(two.auth.identities().claimOf(client.token())).isEqualTo(new Claim.Unknown());
        AuthNode.replicate(one, two);
        receive(two, bare);
        assertThat(two.auth.identities().claimOf(client.token())).isInstanceOf(Claim.Confirmed.class);
        assertThat(all(two).tokens()).containsExactly(whole);
    }

    @Test
    void a_polling_old_node_receives_the_revocation_of_a_removed_users_tokens() throws Exception {
        UserId ben = new UserId("ben");
        one.users.add(ben, Optional.of(hash("ben")), Set.of());
        one.token(ben);
        Response before = all(one);
        one.users.remove(ben);
        Await.until(
                "the token is revoked",
                () -> one.auth
                        .tokens()
                        .records()
                        .all()
                        .values()
                        .iterator()
                        .next()
                        .revoked());
        assertThat(one.legacyCredentials
                        .handle(GATEWAY, new LegacyCursor(before.run(), before.position(), 0))
                        .tokens())
                .singleElement()
                .matches(Token::revoked);
    }

    @Test
    void imports_the_files_and_ignores_a_truncated_last_line() throws Exception {
        TestRequest token = one.token(ADA);
        TestRequest cookie = one.signIn(ADA);
        one.auth.signOut(cookie);
        writeTokens(all(one).tokens().getFirst());
        write(
                "auth/revoked",
                "0 *\n" + clock.instant().getEpochSecond() + " "
                        + all(one).signedOut().getFirst().login() + "\n1790");
        two.legacyCredentials.importFiles(state);
        assertThat(two.identify(token)).isPresent();
        assertThat(two.identify(cookie)).isEmpty();
    }

    @Test
    void a_stored_token_is_not_valid_for_a_later_user_with_the_same_name() throws Exception {
        TestRequest token = one.token(ADA);
        writeTokens(all(one).tokens().getFirst());
        clock.advance(Duration.ofMinutes(1));
        write(
                "auth/register",
                Json.text(new LegacyUser(
                                "ada",
                                1,
                                clock.instant(),
                                null,
                                null,
                                null,
                                new LegacyUser.AdministeredPart(clock.millis(), "ACTIVE", List.of(), null),
                                Instant.EPOCH))
                        + "\n");
        AuthNode upgraded = new AuthNode(state.resolve("auth"), clock);
        upgraded.legacyUsers.importFiles(state);
        upgraded.legacyCredentials.importFiles(state);
        assertThat(upgraded.registry.find(ADA)).isPresent();
        assertThat(upgraded.identify(token)).isEmpty();
    }

    @Test
    void a_stored_token_of_a_user_who_left_the_users_file_is_not_valid_for_a_newcomer() throws Exception {
        TestRequest token = one.token(ADA);
        writeTokens(all(one).tokens().getFirst());
        AuthNode upgraded = new AuthNode(state.resolve("auth"), clock);
        upgraded.legacyCredentials.importFiles(state);
        clock.advance(Duration.ofMinutes(1));
        upgraded.users.add(ADA, Optional.of(hash("newcomer")), Set.of());
        assertThat(upgraded.identify(token)).isEmpty();
    }

    @Test
    void a_stored_token_of_a_removed_user_is_not_valid_for_a_newcomer_in_the_users_file() throws Exception {
        TestRequest token = one.token(ADA);
        writeTokens(all(one).tokens().getFirst());
        AuthNode upgraded = new AuthNode(state.resolve("auth"), clock);
        upgraded.users.importFromUsersFile(ADA, hash("leaver"), Set.of());
        upgraded.legacyCredentials.importFiles(state);
        assertThat(upgraded.identify(token)).isPresent();

        upgraded.users.remove(ADA);
        Await.until(
                "the token is revoked",
                () -> upgraded.auth.tokens().records().all().values().stream().allMatch(TokenRecord::revoked));
        upgraded.addToUsersFile(ADA);
        assertThat(upgraded.identify(token)).isEmpty();
    }

    @Test
    void a_damaged_file_prevents_startup_and_the_error_gives_the_remedy() throws IOException {
        write("auth/revoked", "garbage\n");
        assertThatThrownBy(() -> one.legacyCredentials.importFiles(state)).hasMessageContaining("damaged");
        write("auth/tokens", "{\"tokens\":[{\"dig");
        assertThatThrownBy(() -> one.legacyCredentials.importFiles(state))
                .hasMessageContaining("deleting the file revokes all tokens");
    }

    @Test
    void the_files_are_kept_until_the_store_is_saved_and_then_block_a_downgrade() throws Exception {
        TestRequest token = one.token(ADA);
        writeTokens(all(one).tokens().getFirst());
        String original = Files.readString(state.resolve("auth/tokens"));
        write("auth/register", "");
        two.disk.setFull(true);
        try (LegacyBridge bridge = new LegacyBridge(state)) {
            bridge.add(two.legacyUsers);
            bridge.add(two.legacyCredentials);
            bridge.retireFiles(two.store);
            assertThat(state.resolve("auth/tokens")).hasContent(original);

            two.disk.setFull(false);
            Await.until("the files are moved", () -> Files.notExists(state.resolve("auth/register")));
        }
        assertThat(state.resolve("store/format-2/auth/tokens")).hasContent(original);
        for (String file : List.of("auth/tokens", "auth/revoked"))
            assertThat(state.resolve(file)).content().contains("Do not delete");
        AuthNode restarted = two.restarted();
        restarted.legacyCredentials.importFiles(state);
        assertThat(restarted.identify(token)).isPresent();
    }
}
