package org.carrel.cluster.trust;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.carrel.cluster.trust.JoinTokenRegistry.RedeemResult;
import org.carrel.cluster.trust.NodeCertificateIssuer.JoinResult;
import org.carrel.domain.machine.NodeId;
import org.carrel.support.TestClock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests join tokens, and the certificates of nodes that do not have the cluster's private key.
class JoinByTokenTest {
    private static final Set<Role> BOTH = EnumSet.allOf(Role.class);
    private static final Set<Role> AGENT = Set.of(Role.AGENT);
    private static final List<String> PEERS = List.of("192.0.2.1:7443", "[2001:db8::1]:7443");

    @TempDir
    private Path temp;

    private final TestClock clock = new TestClock();
    private final List<ClusterTrust> opened = new ArrayList<>();
    private ClusterTrust inviting;
    private NodeCertificateIssuer issuer;

    @BeforeEach
    void cluster() throws IOException {
        ClusterKey.create(temp.resolve("key"), new ClusterName("lab"), clock.instant());
        inviting = closeAfterTest(ClusterTrust.open(temp.resolve("key"), temp.resolve("inviting"), BOTH, clock));
        issuer = inviting.issuer().orElseThrow();
    }

    @AfterEach
    void close() {
        opened.forEach(ClusterTrust::close);
    }

    private ClusterTrust closeAfterTest(ClusterTrust trust) {
        opened.add(trust);
        return trust;
    }

    private JoinToken invite() {
        return invite(BOTH);
    }

    private JoinToken invite(Set<Role> roles) {
        return issuer.invitations().create(Duration.ofMinutes(15), roles, PEERS).orElseThrow();
    }

    private JoiningNode newcomer(JoinToken token) throws IOException {
        return new JoiningNode(token, temp.resolve("joined"), clock);
    }

    private JoinResult admit(JoiningNode newcomer) throws IOException {
        JoinToken token = newcomer.token();
        return issuer.admit(token.id(), token.secret(), newcomer.node(), _ -> false, newcomer.request());
    }

    private ClusterTrust joined() throws IOException {
        return joined(BOTH);
    }

    private ClusterTrust joined(Set<Role> roles) throws IOException {
        JoiningNode newcomer = newcomer(invite(roles));
        JoinResult.Accepted welcome = (JoinResult.Accepted) admit(newcomer);
        newcomer.completeJoin(welcome.certificate(), welcome.cluster(), welcome.secret(), PEERS, temp.resolve("key2"));
        assertThat(newcomer.roles()).isEqualTo(roles);
        return reopen(roles);
    }

    private ClusterTrust reopen(Set<Role> roles) throws IOException {
        return closeAfterTest(ClusterTrust.open(temp.resolve("key2"), temp.resolve("joined"), roles, clock));
    }

    @Test
    void a_node_invited_as_an_agent_gets_only_that_role_and_no_gateway_secret() throws Exception {
        ClusterTrust joined = joined(AGENT);
        assertThat(joined.roles()).isEqualTo(AGENT);
        assertThat(temp.resolve("key2/secret")).doesNotExist();
        ClusterKey part = ClusterKey.open(temp.resolve("key2"));
        assertThat(part.tryDerive("cookies")).as("it can't sign a user in").isEmpty();
        assertThat(joined.derive(ClusterKey.CALLSIGNS)).isEqualTo(inviting.derive(ClusterKey.CALLSIGNS));
        joined.close();
        assertThatIOException()
                .isThrownBy(() -> reopen(BOTH))
                .withMessageContaining("allowed it to run only as agent")
                .withMessageContaining("carrel invite --roles agent,gateway");
        Peer itself = Peer.of(joined.certificate()).orElseThrow();
        KeyPair keys = Certificates.newKeys();
        for (Set<Role> more : List.of(BOTH, Set.of(Role.GATEWAY), Set.<Role>of()))
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> issuer.renew(itself, more, SigningRequest.of(keys)))
                    .withMessageContaining("its join token does not allow");
    }

    @Test
    void a_joined_node_can_drop_roles_and_regain_those_of_its_invitation() throws Exception {
        joined().close();
        ClusterTrust less = reopen(AGENT);
        assertThat(less.roles()).as("until another node has signed").isEqualTo(BOTH);
        less.setRenewal(
                (request, roles) -> issuer.renew(Peer.of(less.certificate()).orElseThrow(), roles, request));
        less.renewIfDue();
        assertThat(less.roles()).isEqualTo(AGENT);
        less.close();
        ClusterTrust more = reopen(BOTH);
        more.setRenewal(
                (request, roles) -> issuer.renew(Peer.of(more.certificate()).orElseThrow(), roles, request));
        more.renewIfDue();
        assertThat(more.roles()).isEqualTo(BOTH);
    }

    @Test
    void a_token_is_a_self_contained_string_and_messages_omit_its_secret() {
        JoinToken token = invite();
        assertThat(token.text()).matches("carrel-join-[A-Za-z0-9_-]{100,400}");
        assertThat(JoinToken.of(" " + token.text() + "\n")).isEqualTo(token);
        assertThat(token.toString()).doesNotContain(token.secret());
        String text = token.text();
        for (String broken : List.of(
                "",
                "carrel_abc",
                "carrel-join-",
                "carrel-join-%%%",
                text.substring(0, 60),
                text.substring(0, text.length() - 9) + "!",
                text + "A".repeat(2_000)))
            assertThatIllegalArgumentException()
                    .as(broken)
                    .isThrownBy(() -> JoinToken.of(broken))
                    .withMessageNotContaining(token.secret());
    }

    @Test
    void a_token_is_single_use_expires_and_requires_its_secret() {
        JoinTokenRegistry invitations = issuer.invitations();
        assertThat(invitations.isAnyKnown()).isFalse();
        JoinToken token = invite();
        JoinToken other = invite();
        assertThat(invitations.redeem(token.id(), other.secret())).isEqualTo(RedeemResult.UNKNOWN);
        assertThat(invitations.redeem("00000000", token.secret())).isEqualTo(RedeemResult.UNKNOWN);
        assertThat(invitations.redeem(token.id(), token.secret())).isEqualTo(RedeemResult.GOOD);
        assertThat(invitations.redeem(token.id(), token.secret())).isEqualTo(RedeemResult.USED);
        clock.advance(Duration.ofMinutes(15));
        assertThat(invitations.redeem(other.id(), other.secret())).isEqualTo(RedeemResult.OLD);
        assertThat(invitations.isAnyKnown()).isTrue();
        clock.advance(Duration.ofHours(24).plusMillis(1));
        assertThat(invitations.isAnyKnown()).isFalse();
        assertThat(invitations.redeem(other.id(), other.secret())).isEqualTo(RedeemResult.UNKNOWN);
    }

    @Test
    void the_number_and_lifetime_of_tokens_are_limited() {
        for (int i = 0; i < JoinTokenRegistry.MAX_VALID_TOKENS; i++) invite();
        assertThat(issuer.invitations().create(Duration.ofMinutes(15), BOTH, PEERS))
                .isEmpty();
        clock.advance(Duration.ofMinutes(15));
        assertThat(issuer.invitations().create(Duration.ofMinutes(15), BOTH, PEERS))
                .isPresent();
        for (Duration life : List.of(Duration.ofSeconds(59), Duration.ofHours(25)))
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> issuer.invitations().create(life, BOTH, PEERS));
    }

    @Test
    void a_joined_node_does_not_get_the_clusters_private_key() throws Exception {
        ClusterTrust joined = joined();
        assertThat(temp.resolve("key2/ca.key")).doesNotExist();
        assertThat(joined.issuer()).isEmpty();
        assertThat(joined.issuers()).isEqualTo(PEERS);
        assertThat(Peer.of(joined.certificate())).contains(new Peer(joined.node(), BOTH));
        joined.certificate()
                .verify(ClusterKey.open(temp.resolve("key")).certificate().getPublicKey());
        assertThat(joined.derive("cookies")).isEqualTo(inviting.derive("cookies"));
        assertThat(Files.getPosixFilePermissions(temp.resolve("key2/secret"))).hasSize(2);
        joined.close();
        assertThat(closeAfterTest(ClusterTrust.open(temp.resolve("key2"), temp.resolve("joined"), BOTH, clock))
                        .certificate())
                .isEqualTo(joined.certificate());
    }

    @Test
    void rejects_a_join_response_for_another_cluster_or_node() throws Exception {
        JoiningNode newcomer = newcomer(invite());
        JoinResult.Accepted welcome = (JoinResult.Accepted) admit(newcomer);
        Path foreign = temp.resolve("foreign");
        ClusterKey.create(foreign, new ClusterName("lab"), clock.instant());
        byte[] other = ClusterKey.open(foreign).certificate().getEncoded();
        byte[] notMine = inviting.certificate().getEncoded();
        Path target = temp.resolve("key2");
        assertThatIOException()
                .isThrownBy(() -> newcomer.completeJoin(welcome.certificate(), other, welcome.secret(), PEERS, target))
                .withMessageContaining("a cluster that does not match the join token");
        assertThatIOException()
                .isThrownBy(() -> newcomer.completeJoin(notMine, welcome.cluster(), welcome.secret(), PEERS, target))
                .withMessageContaining("a different node");
        assertThatIOException()
                .isThrownBy(() ->
                        newcomer.completeJoin(welcome.certificate(), welcome.cluster(), new byte[3], PEERS, target));
        assertThat(target).doesNotExist();
        assertThat(temp.resolve("joined/certificate.pem")).doesNotExist();
    }

    @Test
    void an_invalid_request_does_not_consume_the_token() throws Exception {
        JoiningNode newcomer = newcomer(invite());
        JoinToken token = newcomer.token();
        KeyPairGenerator rsa = KeyPairGenerator.getInstance("RSA");
        rsa.initialize(2048);
        byte[] torn = newcomer.request();
        torn[torn.length - 1] ^= 1;
        for (byte[] request : List.of(
                new byte[0],
                new byte[5_000],
                torn,
                rsa.generateKeyPair().getPublic().getEncoded()))
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> issuer.admit(token.id(), token.secret(), newcomer.node(), _ -> false, request));
        assertThatIllegalArgumentException()
                .as("the inviting node's own id")
                .isThrownBy(() ->
                        issuer.admit(token.id(), token.secret(), inviting.node(), _ -> false, newcomer.request()));
        assertThatIllegalArgumentException()
                .as("the id of a member that is there")
                .isThrownBy(
                        () -> issuer.admit(token.id(), token.secret(), newcomer.node(), _ -> true, newcomer.request()));
        assertThat(admit(newcomer)).isInstanceOf(JoinResult.Accepted.class);
        assertThat(admit(newcomer)).isEqualTo(new JoinResult.Refused(RedeemResult.USED));
    }

    @Test
    void a_joined_node_renews_its_certificate_through_a_signing_node() throws Exception {
        ClusterTrust joined = joined();
        Peer itself = Peer.of(joined.certificate()).orElseThrow();
        var first = joined.certificate();
        clock.advance(Duration.ofDays(61));
        joined.renewIfDue();
        assertThat(joined.certificate()).as("nobody to ask yet").isEqualTo(first);
        joined.setRenewal(
                (request, roles) -> issuer.renew(new Peer(new NodeId("0123456789abcdef"), BOTH), roles, request));
        joined.renewIfDue();
        assertThat(joined.certificate()).as("another node's").isEqualTo(first);
        KeyPair foreign = Certificates.newKeys();
        joined.setRenewal((_, roles) -> issuer.renew(itself, roles, SigningRequest.of(foreign)));
        joined.renewIfDue();
        assertThat(joined.certificate()).as("of another key").isEqualTo(first);
        joined.setRenewal((request, _) -> issuer.renew(itself, Set.of(Role.AGENT), request));
        joined.renewIfDue();
        assertThat(joined.certificate()).as("with other roles").isEqualTo(first);
        joined.setRenewal((request, roles) -> issuer.renew(itself, roles, request));
        joined.renewIfDue();
        assertThat(joined.certificate()).isNotEqualTo(first);
        assertThat(joined.validUntil()).isAfter(clock.instant().plus(Duration.ofDays(89)));
        joined.close();
        assertThat(closeAfterTest(ClusterTrust.open(temp.resolve("key2"), temp.resolve("joined"), BOTH, clock))
                        .certificate())
                .as("it is on disk too")
                .isEqualTo(joined.certificate());
    }

    @Test
    void a_joined_node_without_a_valid_certificate_reports_the_remedy() throws Exception {
        joined().close();
        clock.advance(Duration.ofDays(90).plusSeconds(1));
        assertThatIOException()
                .isThrownBy(() -> ClusterTrust.open(temp.resolve("key2"), temp.resolve("joined"), BOTH, clock))
                .withMessageContaining("carrel invite");
        assertThatIOException()
                .as("the key directory alone, copied to another machine")
                .isThrownBy(() -> ClusterTrust.open(temp.resolve("key2"), temp.resolve("elsewhere"), BOTH, clock))
                .withMessageContaining("carrel invite");
    }

    @Test
    void a_missing_private_key_is_reported_as_damage_and_not_taken_for_a_joined_node() throws Exception {
        Files.delete(temp.resolve("key/ca.key"));
        assertThatIOException()
                .isThrownBy(() -> ClusterKey.open(temp.resolve("key")))
                .withMessageContaining("copy the whole key directory");
    }
}
