package org.carrel.web.rest;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.carrel.api.ApiProtocol;
import org.carrel.api.BatchRequest;
import org.carrel.api.BatchRow;
import org.carrel.base.audit.Audit;
import org.carrel.base.http.Answer;
import org.carrel.base.http.Feed;
import org.carrel.base.http.Request.AuthMethod;
import org.carrel.base.json.Json;
import org.carrel.domain.user.Principal;
import org.carrel.domain.user.Scope;
import org.carrel.domain.user.UserId;
import org.carrel.support.TestRequest;
import org.junit.jupiter.api.Test;

/// Tests that a batch does what its single requests would do, and nothing else.
class BatchTest {
    private static final String SESSION = ApiProtocol.SESSIONS + "/{}";
    private static final String DISABLE = ApiProtocol.USERS + "/{}/disable";
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final RestApiFixture fixture = new RestApiFixture();

    private static TestRequest batch(String method, String path, List<String> values) {
        return TestRequest.post(ApiProtocol.BATCH)
                .with(ApiProtocol.CSRF_HEADER, RestApiFixture.CSRF)
                .json(Json.text(new BatchRequest(method, path, values, null, null)));
    }

    private Feed<Answer.Event> open(TestRequest request) throws Exception {
        return ((Answer.Events) fixture.api.answer(request)).feed();
    }

    private static List<Integer> statuses(Feed<Answer.Event> feed) throws Exception {
        List<BatchRow> rows = new ArrayList<>();
        try (feed) {
            for (var event = feed.next(TIMEOUT); event.isPresent(); event = feed.next(TIMEOUT))
                rows.add(Json.readResponse(event.get().data().getBytes(StandardCharsets.UTF_8), BatchRow.class));
            assertThat(feed.ended()).isTrue();
        }
        return rows.stream()
                .sorted(Comparator.comparingInt(BatchRow::index))
                .map(BatchRow::status)
                .toList();
    }

    private String startSession(String user) throws Exception {
        return RestApiFixture.id(fixture.start(user, "faithful")).value();
    }

    private static BatchRow succeeded(int index) {
        return new BatchRow(index, 204, Map.of(), "");
    }

    @Test
    void each_row_has_its_own_access_decision_and_audit_entry() throws Exception {
        List<String> ids = List.of(startSession("ben"), startSession("ada"));
        assertThat(statuses(open(batch("DELETE", SESSION, ids).as("ada")))).containsExactly(404, 200);
        assertThat(fixture.audited)
                .filteredOn(it -> it.what() == Audit.EventType.SESSION_STOP)
                .extracting(it -> it.who() + " " + it.more().get("session"))
                .containsExactly("ada " + ids.getLast());
    }

    @Test
    void each_row_gets_the_query() throws Exception {
        TestRequest request = batch("DELETE", SESSION + "?reason=a%0Ab", List.of(startSession("ada")));
        assertThat(statuses(open(request.as("ada")))).containsExactly(400);
    }

    @Test
    void a_row_needs_the_scope_of_its_operation() throws Exception {
        Principal limited = new Principal(new UserId("root"), Set.of("admin"), Set.of(Scope.USE));
        TestRequest request = batch("POST", ApiProtocol.ROOT + "/disk-use/{}/measure", List.of("ada"));
        assertThat(statuses(open(request.by(limited, AuthMethod.TOKEN)))).containsExactly(403);
    }

    @Test
    void a_row_needs_the_reauthentication_of_its_operation() throws Exception {
        fixture.registered.with("cyd").with("dan");
        TestRequest request = batch("POST", DISABLE, List.of("cyd", "dan")).as("root", "admin");
        assertThat(statuses(open(request.with(ApiProtocol.CONFIRMATION_HEADER, "expired"))))
                .containsExactly(403, 403);
        assertThat(statuses(open(request.with(ApiProtocol.CONFIRMATION_HEADER, RestApiFixture.CONFIRMED))))
                .containsExactly(200, 200);
    }

    private static TestRequest withPassword(String credentials, String method, String path, List<String> values) {
        String encoded = Base64.getEncoder().encodeToString(credentials.getBytes(StandardCharsets.UTF_8));
        return TestRequest.post(ApiProtocol.PASSWORD_BATCH)
                .with("Authorization", "Basic " + encoded)
                .json(Json.text(new BatchRequest(method, path, values, null, null)));
    }

    @Test
    void the_rows_of_one_batch_share_a_password_check() throws Exception {
        List<String> names = Collections.nCopies(20, "nobody-here");
        assertThat(statuses(open(withPassword("admin:pw-admin", "POST", DISABLE, names))))
                .hasSize(20)
                .containsOnly(404);
        assertThat(fixture.passwordChecks.get()).isLessThan(20);
        assertThat(fixture.send(withPassword("admin:wrong", "POST", DISABLE, names))
                        .status())
                .isEqualTo(401);
    }

    @Test
    void a_password_opens_no_operation_that_needs_a_token() throws Exception {
        TestRequest request = withPassword("admin:pw-admin", "DELETE", SESSION, List.of(startSession("ada")));
        assertThat(statuses(open(request))).containsExactly(401);
    }

    @Test
    void only_a_correct_and_recent_password_check_is_reused() throws Exception {
        AtomicLong nanos = new AtomicLong();
        var recent = new RecentPasswordCheck(fixture, nanos::get);
        TestRequest request = TestRequest.post(ApiProtocol.PASSWORD_BATCH);
        for (int i = 0; i < 2; i++) recent.check("ada", "pw-ada", request);
        assertThat(fixture.passwordChecks.get()).isOne();

        nanos.set(RecentPasswordCheck.MAX_AGE.toNanos());
        for (int i = 0; i < 2; i++)
            assertThat(recent.check("ada", "outdated", request)).isInstanceOf(PasswordChecker.Checked.Incorrect.class);
        assertThat(fixture.passwordChecks.get()).isEqualTo(3);
    }

    @Test
    void a_missing_password_ends_the_batch() throws Exception {
        assertThat(statuses(open(batch("POST", DISABLE, List.of("cyd", "dan")).as("root", "admin"))))
                .containsExactly(401);
    }

    @Test
    void a_value_cannot_lead_to_another_operation() throws Exception {
        List<String> values = List.of(startSession("ada") + "/sharing", "..", "a\nb");
        assertThat(statuses(open(batch("DELETE", SESSION, values).as("ada")))).containsExactly(400, 400, 400);
    }

    @Test
    void invalid_batches_are_refused_as_a_whole() throws Exception {
        for (TestRequest request : List.of(
                batch("GET", SESSION + "/events", List.of("a")),
                batch("POST", ApiProtocol.BATCH + "?{}", List.of("a")),
                batch("DELETE", ApiProtocol.SESSIONS + "/a", List.of("a")),
                batch("DELETE", SESSION + "?reason={}", List.of("a")),
                batch("DELETE", "{}", List.of("a")),
                batch("DELETE", SESSION, Collections.nCopies(BatchResources.MAX_ROWS + 1, "a"))))
            assertThat(fixture.send(request.as("ada")).status()).isEqualTo(400);
    }

    @Test
    void a_user_can_run_only_a_few_batches_at_a_time() throws Exception {
        TestRequest request = batch("DELETE", SESSION, List.of("a")).as("ada");
        Feed<Answer.Event> first = open(request);
        for (int i = 1; i < BatchResources.MAX_BATCHES_PER_USER; i++) open(request);
        assertThat(fixture.send(request).status()).isEqualTo(429);
        first.close();
        assertThat(statuses(open(request))).hasSize(1);
    }

    @Test
    void no_row_starts_after_the_caller_has_lost_access() throws Exception {
        AtomicInteger checks = new AtomicInteger();
        var feed = new BatchFeed(5, 1, BatchTest::succeeded, _ -> true, () -> checks.incrementAndGet() <= 2, () -> {});
        assertThat(statuses(feed)).hasSize(2);
    }

    @Test
    void rows_run_within_the_limit_and_only_the_running_rows_finish_after_a_disconnect() throws Exception {
        CompletableFuture<Boolean> gate = new CompletableFuture<>();
        CountDownLatch ended = new CountDownLatch(1);
        AtomicInteger started = new AtomicInteger();
        var feed = new BatchFeed(
                10,
                3,
                index -> {
                    started.incrementAndGet();
                    if (index > 0) gate.join();
                    return succeeded(index);
                },
                _ -> true,
                () -> true,
                ended::countDown);
        assertThat(feed.next(TIMEOUT)).isPresent();
        assertThat(feed.next(Duration.ZERO)).isEmpty();
        feed.close();
        assertThat(ended.getCount()).isOne();
        gate.complete(true);
        assertThat(ended.await(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
        assertThat(feed.next(Duration.ZERO)).isEmpty();
        assertThat(started.get()).isEqualTo(4);
    }
}
