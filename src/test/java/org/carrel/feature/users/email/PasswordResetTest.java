package org.carrel.feature.users.email;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.carrel.api.ApiProtocol;
import org.carrel.auth.registry.ProviderEnrolments;
import org.carrel.auth.registry.RemoteUserNames;
import org.carrel.auth.registry.UserService;
import org.carrel.base.http.Answer;
import org.carrel.base.json.Json;
import org.carrel.domain.user.Author;
import org.carrel.domain.user.Claims;
import org.carrel.domain.user.MailAddress;
import org.carrel.domain.user.ProviderId;
import org.carrel.domain.user.Subject;
import org.carrel.domain.user.UserId;
import org.carrel.domain.user.UserProfile;
import org.carrel.support.AuthNode;
import org.carrel.support.Await;
import org.carrel.support.MergeLaws;
import org.carrel.support.TestRequest;
import org.carrel.web.page.PortalPagesFixture;
import org.carrel.web.rest.Reauthenticator;
import org.carrel.web.rest.RestApi;
import org.carrel.web.rest.RestApiFixture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests the email address through the REST API, and the reset through the pages.
class PasswordResetTest {
    private static final UserId CYD = new UserId("cyd");
    private static final String HOME = "cyd@home.example";
    private static final String LISTED = "cyd@uni.example";
    private static final RestApiFixture FAKES = new RestApiFixture();

    private final PortalPagesFixture portal;
    private final EmailFixture email;
    private final UserService users;
    private final AccountAddresses addresses;
    private final RestApi api;

    PasswordResetTest(@TempDir Path directory) throws Exception {
        portal = new PortalPagesFixture(directory);
        email = portal.registered.email;
        users = portal.registered.users.service();
        addresses = email.resets.addresses();
        api = new RestApi(
                email.routes(portal.audited::add),
                FAKES,
                portal.agent.users.statuses,
                new Reauthenticator(FAKES, FAKES, FAKES),
                "test");
        users.add(CYD, Optional.of(AuthNode.hash("first")), Set.of());
        users.profiles().set(addresses.registry().idOf(CYD), new UserProfile("Cyd", LISTED, ""));
    }

    @Test
    void a_link_works_once_and_ends_other_sign_ins() throws Exception {
        String cookie = portal.auth
                .newSignInCookie(CYD, TestRequest.get("/"))
                .orElseThrow()
                .value()
                .split(";", 2)[0];
        TestRequest elsewhere =
                TestRequest.get("/account").with("Cookie", cookie).navigation();
        assertThat(portal.newBrowser().send(elsewhere).status()).isEqualTo(200);
        String code = link();
        assertThat(submit("/reset-password", "code=" + code + "&password=short").status())
                .isEqualTo(400);
        assertThat(reset(code)).isEqualTo(303);
        assertThat(reset(code)).isEqualTo(410);
        assertThat(portal.newBrowser().send(elsewhere).status()).isEqualTo(302);
        assertThat(addresses.forReset(CYD))
                .as("the link may have been passed on")
                .isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"time", "password", "address", "no address", "administrator", "disabled", "new user"})
    void a_link_ends_after_a_change(String change) throws Exception {
        String code = link();
        assertThat(email.resets.find(code)).isPresent();
        switch (change) {
            case "time" -> portal.clock.advance(Duration.ofHours(1));
            case "password" -> users.setPassword(CYD, AuthNode.hash("second"));
            case "address" -> setAddress("cyd", "/me/email", HOME);
            case "no address" -> call("cyd", TestRequest.delete("/api/v1/me/email"));
            case "administrator" -> users.addToGroup(CYD, "admin");
            case "disabled" -> users.disable(CYD);
            default -> {
                users.remove(CYD);
                users.add(CYD, Optional.of(AuthNode.hash("first")), Set.of());
            }
        }
        assertThat(reset(code)).isEqualTo(410);
    }

    @Test
    void the_form_answers_alike_but_only_a_confirmed_local_user_gets_a_link() throws Exception {
        users.importFromUsersFile(new UserId("ada"), AuthNode.hash("first"), Set.of());
        for (String user : List.of("boss", "off", "token", "listed"))
            users.add(
                    new UserId(user),
                    Optional.of(AuthNode.hash("first")),
                    user.equals("boss") ? Set.of("admin") : Set.of());
        new ProviderEnrolments(addresses.registry(), addresses.file(), RemoteUserNames.NONE, Map.of(), portal.clock)
                .enrol(new Claims(new Subject(new ProviderId("uni"), "1"), "sso", Optional.empty(), Author.UNKNOWN));
        for (String user : List.of("ada", "boss", "off", "sso", "cyd"))
            setAddress(user, "/me/email", user + "@home.example");
        setAddress("token", "/report-address", "token@home.example");
        users.profiles().set(addresses.registry().idOf(new UserId("listed")), new UserProfile("", "l@uni.example", ""));
        users.disable(new UserId("off"));
        email.sent.clear();
        var answers = Stream.of("nobody", "ada", "boss", "off", "sso", "token", "listed", "CYD@home.example")
                .map(this::request)
                .map(it -> it.status() + " " + it.headers() + PortalPagesFixture.text(it));
        assertThat(answers.distinct()).hasSize(1);
        Await.until("an email", () -> !email.sent.isEmpty());
        assertThat(email.sent)
                .singleElement()
                .asString()
                .contains("to=" + HOME, "https://portal.example/reset-password?");
    }

    @Test
    void the_response_does_not_wait_for_the_account() throws Exception {
        var answered = new CompletableFuture<Boolean>().completeOnTimeout(false, 20, TimeUnit.SECONDS);
        email.courses = (_, _) -> answered.join();
        request("cyd");
        assertThat(answered.complete(true)).isTrue();
        Await.until("the link", () -> !email.sent.isEmpty());
    }

    @Test
    void the_rate_limit_serves_a_class_with_an_impatient_student() {
        assertThat(IntStream.range(0, 20).filter(_ -> request("hasty").status() == 303))
                .hasSize(ResetRequests.MAX_PER_NAME);
        assertThat(IntStream.range(0, ResetRequests.MAX_PER_NETWORK)
                        .filter(i -> request("s" + i).status() == 303))
                .hasSize(ResetRequests.MAX_PER_NETWORK - ResetRequests.MAX_PER_NAME);
        assertThat(request("late").status()).isEqualTo(429);
        portal.clock.advance(Duration.ofSeconds(5));
        assertThat(request("late").status()).isEqualTo(303);
    }

    @Test
    void an_account_gets_one_link_in_five_minutes() throws Exception {
        link();
        assertThat(email.resets.sendForLecturer(CYD, _ -> email.mail.portal())).isFalse();
        portal.clock.advance(AddressStore.MAIL_INTERVAL);
        assertThat(email.resets.sendForLecturer(CYD, _ -> email.mail.portal())).isTrue();
    }

    @Test
    void a_gateway_that_is_using_a_link_denies_it_to_other_gateways() throws Exception {
        String code = link();
        email.otherGateways = email.resets::allowsElsewhere;
        assertThat(reset(code)).isEqualTo(503);
        assertThat(email.resets.allowsElsewhere(
                        CYD, email.resets.find(code).orElseThrow().stamp()))
                .isTrue();
    }

    @Test
    void the_forms_refuse_other_sites_and_invalid_input() {
        for (String path : List.of("/forgot-password", "/reset-password"))
            assertThat(portal.newBrowser()
                            .send(TestRequest.post(path)
                                    .with("Origin", "https://other.example")
                                    .form("user=cyd"))
                            .status())
                    .isEqualTo(403);
        assertThat(request("x".repeat(255)).status()).isEqualTo(400);
        assertThat(reset("a.b.c")).isEqualTo(410);
    }

    @Test
    void an_address_that_is_set_without_the_password_neither_gets_nor_ends_reset_links() throws Exception {
        String code = link();
        setAddress("cyd", "/report-address", HOME);
        assertThat(email.sent.getLast().text()).contains("/reports?confirm=");
        assertThat(addresses.of(CYD)).contains(new MailAddress(HOME));
        assertThat(addresses.forReset(CYD)).contains(new MailAddress(LISTED));
        assertThat(addresses.replaced(CYD)).contains(new MailAddress(LISTED));
        assertThat(reset(code)).isEqualTo(303);
    }

    @Test
    void removing_the_address_also_ends_a_confirmation_in_a_course() throws Exception {
        email.courses = (_, _) -> true;
        assertThat(addresses.forReset(CYD)).contains(new MailAddress(LISTED));
        call("cyd", TestRequest.delete("/api/v1/me/email"));
        assertThat(addresses.forReset(CYD)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"time", "password", "use"})
    void a_confirmation_link_is_for_one_user_and_ends(String cause) throws Exception {
        post("cyd", "/me/email", "address", HOME);
        assertThat(addresses.of(CYD)).contains(new MailAddress(LISTED));
        assertThat(confirm("ben")).isEqualTo(400);
        switch (cause) {
            case "time" -> portal.clock.advance(Duration.ofDays(1));
            case "password" -> users.setPassword(CYD, AuthNode.hash("second"));
            default -> assertThat(confirm("cyd")).isEqualTo(200);
        }
        assertThat(confirm("cyd")).isEqualTo(400);
    }

    @Test
    void a_confirmation_that_was_not_sent_can_be_requested_again_after_seconds() throws Exception {
        for (int status : List.of(503, 200, 409)) {
            email.refusesMail = status == 503;
            assertThat(post("cyd", "/me/email", "address", HOME)).isEqualTo(status);
            portal.clock.advance(Duration.ofSeconds(5));
        }
    }

    @Test
    void approvals_converge() {
        MergeLaws.check(
                AddressStore.Recovery.NONE,
                AddressStore.Recovery::merged,
                (it, by, random) -> new AddressStore.Recovery(
                        it.approval().set(new AddressStore.Approval(HOME, "s" + random.nextInt(3)), by),
                        it.linkMailedAt().set(Instant.ofEpochSecond(random.nextInt(3)), by)));
    }

    private String link() throws Exception {
        post("cyd", "/me/email", "address", LISTED);
        request("cyd");
        Await.until("the link", () -> portal.audited.toString().contains("reset-link"));
        return email.lastCode();
    }

    private void setAddress(String user, String path, String address) throws Exception {
        post(user, path, "address", address);
        assertThat(confirm(user)).isEqualTo(200);
    }

    private int confirm(String user) throws Exception {
        return post(user, "/me/email/confirmation", "code", email.lastCode());
    }

    private int post(String user, String path, String field, String value) throws Exception {
        return call(user, TestRequest.post(ApiProtocol.ROOT + path).json(Json.text(Map.of(field, value))));
    }

    private int call(String user, TestRequest request) throws Exception {
        Answer answer = api.answer(request.as(user)
                .with(ApiProtocol.CSRF_HEADER, RestApiFixture.CSRF)
                .with(ApiProtocol.CONFIRMATION_HEADER, RestApiFixture.CONFIRMED));
        return ((Answer.Whole) answer).status();
    }

    private Answer.Whole request(String typed) {
        return submit("/forgot-password", "user=" + typed);
    }

    private int reset(String code) {
        return submit("/reset-password", "code=" + code + "&password=a+desk+by+the+window")
                .status();
    }

    private Answer.Whole submit(String path, String form) {
        return portal.newBrowser()
                .send(TestRequest.post(path)
                        .with("Origin", "http://localhost:8080")
                        .form(form));
    }
}
