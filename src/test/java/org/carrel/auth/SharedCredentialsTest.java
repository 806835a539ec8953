package org.carrel.auth;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.carrel.domain.app.AppId;
import org.carrel.domain.machine.NodeId;
import org.carrel.domain.route.Origin;
import org.carrel.domain.user.ProviderId;
import org.carrel.domain.user.Scope;
import org.carrel.domain.user.UserId;
import org.carrel.auth.identity.Accounts;
import org.carrel.base.audit.Audit;
import org.carrel.auth.identity.Identities.Identity;
import org.carrel.auth.identity.SignedTokens.Claim;
import org.carrel.cluster.store.Batch;
import org.carrel.cluster.store.Change;
import org.carrel.cluster.store.Cursor;
import org.carrel.cluster.store.ReplicatedStore;
import org.carrel.support.SigningClient;
import org.carrel.support.TestClock;
import org.carrel.support.TestRequest;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What two nodes of one cluster tell each other of sign-ins and tokens.
class SharedCredentialsTest {
    private static final UserId ADA = new UserId("ada");
    private static final Account ACCOUNT = new Account(ADA, Set.of(), "1");
    private static final NodeId PEER = new NodeId("00000000000000aa");
    private static final byte[] SHARED = new byte[32];

    @TempDir
    Path directory;

    private final TestClock clock = new TestClock();
    private final Map<Auth, ReplicatedStore> stores = new HashMap<>();
    private Auth one;
    private Auth two;

    @BeforeEach
    void open() throws IOException {
        one = openAt("one");
        two = openAt("two");
    }

    private Auth openAt(String name) throws IOException {
        ReplicatedStore store = ReplicatedStore.open(directory.resolve(name + "-store"), clock);
        Auth auth = Auth.open(
                directory.resolve(name),
                store,
                Accounts.BY_NAME,
                Optional.of(SHARED),
                user -> user.equals(ADA) ? Optional.of(ACCOUNT) : Optional.empty(),
                List.of(),
                Enrolments.NONE,
                ProxyClaims.NONE,
                clock,
                Audit.NONE);
        stores.put(auth, store);
        return auth;
    }

    @Test
    void a_sign_out_at_one_gateway_ends_the_sign_in_at_the_other_also_after_a_restart() throws Exception {
        TestRequest request = signedIn();
        assertThat(holdsAt(two, request)).as("one cookie for both").isTrue();
        one.signOut(request);
        assertThat(holdsAt(two, request)).as("not told yet").isTrue();
        long before = two.identities().version();
        tell(one, two);
        assertThat(holdsAt(two, request)).isFalse();
        assertThat(two.identities().version()).isGreaterThan(before);
        two = openAt("two");
        assertThat(holdsAt(two, request)).isFalse();
    }

    /// The provider tells one gateway, which may know nothing of that sign-in.
    @Test
    void a_sign_out_at_the_provider_ends_what_came_from_there_at_every_gateway() throws Exception {
        String mark = ProviderSession.mark(new ProviderId("uni"), "there-1");
        TestRequest request = TestRequest.get("/")
                .with(
                        "Cookie",
                        pair(new PortalCookie(two.signer(), clock)
                                .begin(ACCOUNT, SignInId.create(0, Optional.of(mark)), "http")
                                .value()));
        assertThat(holdsAt(two, request)).isTrue();
        one.revocations().revoke(mark);
        tell(one, two);
        assertThat(holdsAt(two, request)).isFalse();
        assertThat(holdsAt(two, signedIn())).isTrue();
    }

    @Test
    void a_user_is_signed_out_in_all_browsers_but_the_one_that_asked_for_it() throws Exception {
        TestRequest forgotten = signedIn();
        TestRequest here = signedIn();
        clock.advance(Duration.ofSeconds(1));
        one.signOutEverywhere(ADA, here);
        tell(one, two);
        two = openAt("two");
        for (Auth at : List.of(one, two)) {
            assertThat(holdsAt(at, forgotten)).isFalse();
            assertThat(holdsAt(at, here)).isTrue();
            assertThat(holdsAt(at, signedIn())).as("signed in anew").isTrue();
        }
        clock.advance(Duration.ofSeconds(1));
        one.signOutEverywhere(ADA, TestRequest.get("/"));
        assertThat(holdsAt(one, here)).as("by an administrator").isFalse();
    }

    @Test
    void what_one_learned_it_tells_to_a_third() throws Exception {
        TestRequest request = signedIn();
        one.signOut(request);
        tell(one, two);
        Auth three = openAt("three");
        tell(two, three);
        assertThat(holdsAt(three, request)).isFalse();
    }

    @Test
    void a_cookie_that_a_gateway_renewed_while_it_was_cut_off_does_not_outlive_the_sign_out() throws Exception {
        TestRequest request = signedIn();
        one.signOut(request);
        clock.advance(Duration.ofHours(7));
        TestRequest renewed = TestRequest.get("/")
                .with("Cookie", pair(two.renewed(request).orElseThrow().value()));
        clock.advance(Duration.ofHours(8));
        assertThat(holdsAt(two, renewed)).isTrue();
        one = openAt("one"); // forgets what is over
        tell(one, two);
        assertThat(holdsAt(two, renewed)).isFalse();
    }

    @Test
    void sign_outs_are_forgotten_when_no_cookie_of_theirs_can_hold() throws Exception {
        one.signOut(signedIn());
        clock.advance(Revocations.KEPT.plusSeconds(1));
        assertThat(told(one).changes()).isEmpty();
    }

    @Test
    void whoever_asks_again_hears_only_what_is_new_and_all_of_it_from_another_program() throws Exception {
        one.signOut(signedIn());
        Batch<Change> first = told(one);
        assertThat(first.changes()).hasSize(1);
        one.signOut(signedIn());
        Batch<Change> second = stores.get(one).changesFor(PEER, true, first.next(), Duration.ZERO);
        assertThat(second.changes()).hasSize(1).isNotEqualTo(first.changes());
        assertThat(stores.get(one)
                        .changesFor(PEER, true, second.next(), Duration.ZERO)
                        .changes())
                .isEmpty();
        one = openAt("one");
        assertThat(stores.get(one)
                        .changesFor(PEER, true, second.next(), Duration.ZERO)
                        .changes())
                .as("positions of another run mean nothing")
                .hasSize(2);
    }

    @Test
    void news_are_told_at_once_to_who_waits() throws Exception {
        Batch<Change> known = told(one);
        Thread signsOut = Thread.ofVirtual().start(() -> {
            try {
                one.signOut(signedIn());
            } catch (IOException e) {
                throw new IllegalStateException(e);
            }
        });
        assertThat(stores.get(one)
                        .changesFor(PEER, true, known.next(), Duration.ofMinutes(5))
                        .changes())
                .hasSize(1);
        signsOut.join();
    }

    @Test
    void a_token_holds_at_each_gateway_and_is_revoked_at_each() throws Exception {
        TestRequest bearer = bearer(one);
        assertThat(holdsAt(two, bearer)).isFalse();
        tell(one, two);
        assertThat(holdsAt(two, bearer)).isTrue();
        // taken back where it wasn't made
        two.tokens().revoke(ADA, two.tokens().list(ADA).getFirst().id());
        tell(two, one);
        assertThat(holdsAt(one, bearer)).isFalse();
    }

    @Test
    void a_revoked_token_is_not_brought_back_by_a_node_that_missed_it() throws Exception {
        TestRequest bearer = bearer(one);
        Batch<Change> stale = told(one);
        tell(one, two);
        one.tokens().revoke(ADA, one.tokens().list(ADA).getFirst().id());
        stores.get(one).receive(stale.changes(), true);
        assertThat(holdsAt(one, bearer)).isFalse();
        one = openAt("one");
        stores.get(one).receive(stale.changes(), true);
        assertThat(holdsAt(one, bearer)).isFalse();
        // and the other way round
        tell(one, two);
        assertThat(holdsAt(two, bearer)).isFalse();
    }

    @Test
    void a_limit_that_was_overrun_holds_at_the_others_too() throws Exception {
        TestRequest request = signedIn();
        clock.advance(Duration.ofSeconds(10));
        one.revocations().refuseBefore(clock.instant());
        tell(one, two);
        assertThat(holdsAt(two, request)).isFalse();
        tell(two, one);
        assertThat(told(one).changes()).isEqualTo(told(two).changes()).hasSize(1);
    }

    @Test
    void a_signed_token_is_known_at_the_other_gateway_and_after_a_restart_until_it_is_revoked() throws Exception {
        SigningClient client = SigningClient.ONE;
        String digest = Secrets.digest(client.token());
        assertThat(two.identities().claimOf(client.token())).isEqualTo(new Claim.Unknown());
        one.tokens().takeSigned(ADA, digest, client.key());
        tell(one, two);
        two = openAt("two");
        assertThat(two.identities().claimOf(client.token()))
                .isEqualTo(new Claim.Confirmed(ACCOUNT.principal(Set.of(Scope.PUBLISH)), client.key()));
        two.tokens().revoke(ADA, two.tokens().list(ADA).getFirst().id());
        tell(two, one);
        assertThat(one.identities().claimOf(client.token())).isEqualTo(new Claim.Ended());
        assertThat(one.tokens().takeSigned(ADA, digest, client.key())).isEmpty();
    }

    @Test
    void a_signed_token_is_of_no_use_to_who_bears_it() throws Exception {
        String token = Tokens.PREFIX + Secrets.random();
        one.tokens().takeSigned(ADA, Secrets.digest(token), SigningClient.ONE.key());
        assertThat(holdsAt(one, TestRequest.get("/").with("Authorization", "Key " + token)))
                .isFalse();
    }

    @Test
    void a_key_for_publishing_holds_at_the_portal_alone_and_no_older_node_finds_it() throws Exception {
        String key = one.tokens()
                .make(ADA, Set.of(Scope.PUBLISH), Duration.ofDays(1))
                .token();
        TestRequest request = TestRequest.get("/").with("Authorization", "Key " + key);
        Identity.Known known = (Identity.Known) one.identities().identify(request, Origin.PORTAL);
        assertThat(known.principal().scopes()).containsExactly(Scope.PUBLISH);
        assertThat(known.standing().holds()).isTrue();
        assertThat(one.identities().identify(request, new Origin.OfService(new AppId("site"))))
                .isInstanceOf(Identity.Refused.class);
        assertThat(told(one).changes().getFirst().key()).isNotEqualTo(Secrets.digest(key));
    }

    private TestRequest signedIn() {
        return TestRequest.get("/")
                .with("Cookie", pair(one.welcome(ACCOUNT, TestRequest.get("/")).value()));
    }

    private static String pair(String setCookie) {
        return setCookie.substring(0, setCookie.indexOf(';'));
    }

    private static TestRequest bearer(Auth at) throws IOException {
        String token =
                at.tokens().make(ADA, Set.of(Scope.USE), Duration.ofDays(1)).token();
        return TestRequest.get("/").with("Authorization", "Bearer " + token);
    }

    private static boolean holdsAt(Auth at, TestRequest request) {
        return at.identities().identify(request, Origin.PORTAL) instanceof Identity.Known;
    }

    private Batch<Change> told(Auth by) throws InterruptedException {
        return stores.get(by).changesFor(PEER, true, Cursor.START, Duration.ZERO);
    }

    private void tell(Auth from, Auth to) throws Exception {
        stores.get(to).receive(told(from).changes(), true);
    }
}
