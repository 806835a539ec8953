package org.carrel.feature.acme;

import static java.time.Duration.ZERO;
import static java.time.Duration.ofDays;
import static java.time.Duration.ofHours;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.carrel.feature.acme.RenewalFixture.SPEC;
import static org.carrel.feature.acme.RenewalScheduler.TURN;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.carrel.base.audit.Audit;
import org.carrel.cluster.store.Cursor;
import org.carrel.domain.machine.NodeId;
import org.carrel.domain.machine.NodeName;
import org.carrel.feature.acme.CertificateAuthority.RenewalWindow;
import org.carrel.feature.acme.RenewalFixture.TestGateway;
import org.carrel.support.MergeLaws;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RenewalSchedulerTest {
    private static final RenewalFixture.Validation REFUSED = _ -> {
        throw new OrderException("port 80 is closed");
    };
    private static final RenewalFixture.Validation KILLED = _ -> {
        throw new InterruptedException();
    };

    private final RenewalFixture cluster = new RenewalFixture();
    private TestGateway first;
    private TestGateway second;
    private TestGateway third;

    @BeforeEach
    void start() throws Exception {
        List<TestGateway> all = cluster.start("n1", "n2", "n3");
        first = all.get(0);
        second = all.get(1);
        third = all.get(2);
    }

    @Test
    void a_self_signed_certificate_and_an_alert_precede_the_first_order() {
        assertThat(first.certificate.context().isServer()).isTrue();
        assertThat(first.certificate.expiresAt()).isEqualTo(Instant.EPOCH);
        assertThat(first.certificate.activeAlerts().getFirst().what()).contains("r.example", "not been issued");
        assertThat(first.scheduler.status().state()).isEqualTo("pending");
    }

    @Test
    void one_gateway_orders_and_all_answer_the_challenge_and_serve_the_certificate() throws Exception {
        cluster.validation =
                _ -> assertThat(third.store.challengeResponse("token")).contains("token.thumbprint");
        cluster.checkAfter(ZERO);
        cluster.checkAfter(ofHours(3));
        assertThat(cluster.orders).containsExactly(first);
        assertAllServe(1);
        assertThat(third.store.challengeResponse("token")).isEmpty();
        assertThat(cluster.audited).extracting(Audit.Entry::outcome).containsExactly("ok");
    }

    @Test
    void a_revoked_certificate_is_replaced_but_not_in_a_loop() throws Exception {
        suggestDays(-2, -1, ofHours(6));
        cluster.checkAfter(ZERO);
        cluster.checkAfter(ofDays(2));
        assertAllServe(2);
        for (int hour = 0; hour < 35; hour++) cluster.checkAfter(ofHours(1));
        assertThat(cluster.orders).hasSize(2);
    }

    @Test
    void an_early_window_is_kept_while_the_authority_does_not_respond() throws Exception {
        suggestDays(10, 11, ofHours(6));
        cluster.checkAfter(ZERO);
        cluster.checkAfter(ofDays(2));
        cluster.failsWindowRequests = true;
        cluster.checkAfter(ofDays(7));
        assertAllServe(1);
        cluster.checkAfter(ofDays(2));
        assertAllServe(2);
    }

    @ParameterizedTest
    @CsvSource({"58, 62", "80, 81"})
    void an_ordinary_or_late_window_does_not_move_the_renewal(int start, int end) throws Exception {
        suggestDays(start, end, ofHours(6));
        cluster.checkAfter(ZERO);
        cluster.checkAfter(ofDays(59));
        assertAllServe(1);
        cluster.checkAfter(ofDays(1));
        assertAllServe(2);
    }

    @ParameterizedTest
    @CsvSource({"-5, 1", "3, 3", "9000, 12"})
    void asks_again_when_the_authority_says_so_within_limits(int retryHours, int expectedHours) throws Exception {
        suggestDays(59, 61, ofDays(2).plusHours(retryHours));
        cluster.checkAfter(ZERO);
        cluster.checkAfter(ofDays(2));
        cluster.checkAfter(ofHours(expectedHours).minusMinutes(1));
        assertThat(first.windowRequests).isEqualTo(1);
        cluster.checkAfter(Duration.ofMinutes(1));
        assertThat(first.windowRequests).isEqualTo(2);
    }

    private void suggestDays(int start, int end, Duration retryAfter) {
        Instant now = cluster.clock.instant();
        cluster.window = Optional.of(
                new RenewalWindow(now.plus(ofDays(start)), now.plus(ofDays(end)), Optional.of(now.plus(retryAfter))));
    }

    @Test
    void renews_when_a_third_of_the_lifetime_is_left() throws Exception {
        cluster.checkAfter(ZERO);
        cluster.checkAfter(ofDays(59));
        assertAllServe(1);
        cluster.checkAfter(ofDays(1));
        assertAllServe(2);
    }

    @Test
    void new_and_restarted_gateways_do_not_order_again() throws Exception {
        cluster.checkAfter(ZERO);
        assertThat(first.restart(SPEC).servedSerial()).isEqualTo(1);
        cluster.start("n4");
        cluster.checkAfter(ZERO);
        cluster.checkAfter(ofHours(1));
        assertAllServe(1);
    }

    @Test
    void agents_receive_no_records_and_never_order() throws Exception {
        cluster.responding.remove(third);
        third.replica.joinCluster(() -> false);
        cluster.checkAfter(ZERO);
        assertThat(first.replica
                        .changesFor(new NodeId("0000000000000002"), false, Cursor.START, ZERO)
                        .changes())
                .isEmpty();
        third.scheduler.requestOrder();
        third.scheduler.orderIfDue();
        assertThat(cluster.orders).containsExactly(first);
        assertThat(third.certificate.activeAlerts()).isEmpty();
    }

    @Test
    void another_gateway_takes_over_with_the_same_account_when_the_ordering_one_dies() throws Exception {
        abandonFirstOrder();
        cluster.checkAfter(ZERO);
        assertThat(cluster.orders).containsExactly(first, second);
        assertThat(cluster.accounts).hasSize(1);
        assertAllServe(2);
    }

    @Test
    void a_restarted_gateway_repeats_its_order_at_once() throws Exception {
        abandonFirstOrder();
        TestGateway restarted = first.restart(SPEC);
        cluster.checkAfter(ZERO);
        assertThat(cluster.orders).containsExactly(first, restarted);
    }

    @Test
    void the_claim_of_a_responding_gateway_is_honored_until_it_times_out() throws Exception {
        abandonFirstOrder();
        cluster.responding.add(first);
        second.scheduler.requestOrder();
        checkForTwoTurns(second);
        assertThat(second.scheduler.status().state()).isEqualTo("ordering");
        cluster.clock.advance(RenewalScheduler.CLAIM_TIMEOUT);
        checkForTwoTurns(second);
        assertThat(cluster.orders).containsExactly(first, second);
    }

    @Test
    void failed_orders_back_off_and_pass_to_the_next_gateway() throws Exception {
        cluster.validation = REFUSED;
        for (int minute = 0; minute < 60; minute++) cluster.checkAfter(ofMinutes(1));
        assertThat(cluster.orders).containsExactly(first, second, third, first);
        assertThat(second.scheduler.failures()).isEqualTo(4);
    }

    @Test
    void orders_that_always_crash_back_off_too() throws Exception {
        cluster.validation = KILLED;
        for (int i = 0; i < 4; i++) {
            cluster.checkAfter(ofSeconds(1));
            first = first.restart(SPEC);
        }
        assertThat(cluster.orders).hasSize(2);
    }

    @Test
    void a_rate_limit_survives_a_restart_and_applies_to_requested_orders() throws Exception {
        Instant end = cluster.clock.instant().plus(ofDays(2));
        cluster.rateLimitOrders(ofDays(2));
        cluster.checkAfter(ZERO);
        cluster.responding.clear();
        assertThat(first.restart(SPEC).scheduler.requestOrder()).contains(end);
        cluster.checkAfter(ofHours(47));
        assertThat(cluster.orders).hasSize(1);
        cluster.checkAfter(ofHours(1));
        assertThat(cluster.orders).hasSize(2);
    }

    @Test
    void a_failed_renewal_is_reported_everywhere_until_a_requested_order_succeeds() throws Exception {
        cluster.checkAfter(ZERO);
        cluster.validation = REFUSED;
        cluster.checkAfter(ofDays(60));
        assertThat(third.certificate.activeAlerts().getFirst().what()).contains("port 80 is closed");
        assertThat(third.scheduler.status().state()).isEqualTo("failed");
        assertThat(third.servedSerial()).isEqualTo(1);
        cluster.validation = _ -> {};
        third.scheduler.requestOrder();
        assertThat(third.scheduler.status().state()).isEqualTo("pending");
        cluster.checkAfter(ZERO);
        assertAllServe(3);
    }

    @Test
    void an_overdue_renewal_is_reported_even_without_an_error() throws Exception {
        cluster.checkAfter(ZERO);
        cluster.clock.advance(ofDays(68));
        assertThat(first.certificate.problem().orElseThrow()).contains("overdue");
    }

    @Test
    void gateways_with_different_settings_order_once_each() throws Exception {
        cluster.checkAfter(ZERO);
        first = first.restart(new CertificateSpec(SPEC.directory(), SPEC.names().reversed()));
        second = second.restart(new CertificateSpec(SPEC.directory(), List.of("r.example", "new.example")));
        third = third.restart(new CertificateSpec("https://localhost/other", SPEC.names()));
        assertThat(cluster.responding).extracting(TestGateway::servedSerial).containsOnly(1);
        for (int i = 0; i < 6; i++) cluster.checkAfter(ofHours(1));
        assertThat(cluster.responding).extracting(TestGateway::servedSerial).containsExactlyInAnyOrder(1, 2, 3);
    }

    @Test
    void after_a_partition_the_certificate_of_one_gateway_ends_the_failures_of_another() throws Exception {
        cluster.responding.remove(third);
        cluster.checkAfter(ZERO);
        cluster.responding.clear();
        cluster.responding.add(third);
        cluster.validation = REFUSED;
        cluster.checkAfter(ofHours(1));
        assertThat(third.scheduler.failures()).isEqualTo(1);
        cluster.responding.add(first);
        cluster.replicate();
        cluster.checkAfter(ofHours(1));
        assertAllServe(1);
    }

    @Test
    void a_clock_that_is_far_ahead_neither_orders_in_a_loop_nor_blocks_the_others() throws Exception {
        first.clockError = ofDays(70);
        for (int i = 0; i < 10; i++) cluster.checkAfter(ofHours(1));
        assertThat(cluster.orders).containsExactly(first, second, first);
        assertThat(third.servedSerial()).isEqualTo(2);
        assertThat(first.certificate.problem().orElseThrow()).contains("check the clocks");
    }

    @Test
    void attempts_converge() {
        MergeLaws.check(
                OrderAttempt.start(Optional.empty(), first.name, Instant.EPOCH),
                OrderAttempt.TYPE.merge(),
                (attempt, writer, random) -> attempt.node().equals(writer) && !attempt.failed()
                        ? attempt.fail("error " + random.nextInt(), Optional.empty(), Instant.EPOCH)
                        : OrderAttempt.start(
                                Optional.of(attempt), new NodeName(writer), Instant.ofEpochSecond(random.nextInt(9))));
    }

    private void abandonFirstOrder() throws IOException {
        cluster.validation = KILLED;
        cluster.checkAfter(ZERO);
        cluster.validation = _ -> {};
    }

    private void checkForTwoTurns(TestGateway gateway) throws Exception {
        gateway.scheduler.orderIfDue();
        cluster.clock.advance(TURN);
        gateway.scheduler.orderIfDue();
    }

    private void assertAllServe(int serial) {
        for (TestGateway gateway : cluster.responding) {
            assertThat(gateway.servedSerial()).isEqualTo(serial);
            assertThat(gateway.certificate.activeAlerts()).isEmpty();
            assertThat(gateway.scheduler.status().state()).isEqualTo("valid");
        }
    }
}
