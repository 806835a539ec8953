package org.carrel.feature.courses.teaching;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.carrel.api.ApiProtocol;
import org.carrel.auth.file.PasswordHash;
import org.carrel.auth.registry.UserService;
import org.carrel.base.http.Answer;
import org.carrel.base.json.Json;
import org.carrel.cluster.store.ReplicatedMap;
import org.carrel.domain.access.CourseAction;
import org.carrel.domain.access.CourseRole;
import org.carrel.domain.app.App;
import org.carrel.domain.app.Audience;
import org.carrel.domain.session.PageError;
import org.carrel.domain.session.Session;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.Principal;
import org.carrel.domain.user.RegisteredUser;
import org.carrel.domain.user.UserId;
import org.carrel.feature.courses.CourseResources;
import org.carrel.feature.courses.CourseStore;
import org.carrel.feature.courses.model.CourseRecord;
import org.carrel.feature.users.UserInvitations;
import org.carrel.support.FakeAgent;
import org.carrel.support.MergeLaws;
import org.carrel.support.Stores;
import org.carrel.support.TestRequest;
import org.carrel.web.rest.RestApiFixture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests what a lecturer can and cannot do, through the REST API.
class LecturerTest {
    private static final String PLAN = """
            {"title":"Statistics","apps":["faithful"],"people":60,"begins":"2026-11-23T09:00","zone":"UTC","minutes":90}""";
    private static final UserId S1 = new UserId("s1");

    private final RestApiFixture api = new RestApiFixture();
    private final TeachingFixture fixture = api.teaching;
    private final UserService users = fixture.service.users();
    private final UserInvitations invitations = api.registered.users.invitations();
    private String course = "";

    @BeforeEach
    void create_a_course() throws Exception {
        for (String user : List.of("lea", "leo", "ben")) fixture.addUser(user);
        course = create("lea", PLAN);
    }

    @Test
    void a_new_student_joins_at_once_and_gets_only_the_group_of_the_course() throws Exception {
        course = create("lea", PLAN.replace("\"people\"", "\"groups\":[\"staff\"],\"people\""));
        fixture.addUser("cyd", "staff");
        importList("lea", course, "user,email,groups\ns1,s1@uni.example,staff");
        assertThat(students()).containsExactly("s1");
        assertThat(users.user(S1).orElseThrow().groups()).containsExactly(Rosters.groupOf(course));
        assertThat(status("lea", "DELETE", "")).isEqualTo(204);
        assertThat(users.user(S1).orElseThrow().groups()).isEmpty();
    }

    @Test
    void the_group_of_a_deleted_course_is_emptied_and_other_groups_stay() throws Exception {
        ReplicatedMap<CourseRecord> courses = Stores.map(CourseStore.TYPE);
        DeletedCourseGroups task = new DeletedCourseGroups(users, () -> true);
        AtomicBoolean isRequested = new AtomicBoolean();
        task.subscribe(courses, api.registered.registry.records(), () -> isRequested.set(true));
        courses.enforce("old", _ -> CourseRecord.EMPTY.delete(courses.writer()));
        assertThat(isRequested.getAndSet(false)).isTrue();
        fixture.addUser("s1", Rosters.groupOf("old"), Rosters.groupOf(course), "staff");
        assertThat(isRequested).isTrue();
        task.run();
        assertThat(users.user(S1).orElseThrow().groups()).containsOnly(Rosters.groupOf(course), "staff");
    }

    @Test
    void the_staff_and_the_students_are_named_to_each_other_but_students_are_not() throws Exception {
        fixture.join(course, "s1", CourseRole.STUDENT);
        fixture.join(course, "s2", CourseRole.STUDENT);
        fixture.join(course, "tom", CourseRole.ASSISTANT);
        fixture.join(create("leo", PLAN), "s3", CourseRole.STUDENT);
        importList("lea", course, "user\nben");
        assertThat(fixture.rosters.namedFor(new UserId("tom")).map(UserId::value))
                .containsExactly("lea", "s1", "s2", "tom");
        assertThat(fixture.rosters.namedFor(S1).map(UserId::value)).containsExactly("lea", "tom");
        assertThat(fixture.rosters.namedFor(new UserId("ben")))
                .as("before accepting the invitation")
                .isEmpty();
    }

    @Test
    void a_preview_changes_nothing() throws Exception {
        assertThat(send("lea", "POST", "/roster", "s1@uni.example\nben@uni.example")
                        .status())
                .isEqualTo(200);
        assertThat(users.user(S1)).isEmpty();
        assertThat(members()).hasSize(1);
    }

    @Test
    void an_existing_user_is_hidden_until_accepting_and_after_leaving() throws Exception {
        Session session = fixture.start("ben", "faithful");
        assertThat(importList("lea", course, "user\nben").toString())
                .contains("asked")
                .doesNotContain("Stored", "uni.example", "link");
        assertThat(members().toString())
                .doesNotContain("Stored ben", session.id().value());
        assertThat(students()).isEmpty();
        assertThat(status("ben", "POST", "/membership")).isEqualTo(204);
        assertThat(members().toString()).contains("Stored ben", session.id().value());
        assertThat(status("ben", "DELETE", "/membership")).isEqualTo(204);
        assertThat(status("ben", "POST", "/membership")).isEqualTo(404);
        importRow("ben");
        assertThat(students()).isEmpty();
    }

    @Test
    void a_mismatch_does_not_reveal_the_stored_details() throws Exception {
        assertThat(importList("lea", course, "user,email\nben,other@uni.example")
                        .toString())
                .contains("skipped")
                .doesNotContain("Stored", "ben@");
    }

    @Test
    void no_account_is_created_for_a_name_with_rights_or_a_past() throws Exception {
        api.registered.namesWithRights.add(S1);
        users.remove(new UserId("ben"));
        for (String name : List.of("s1", "ben", "chef", "admin")) {
            assertThat(importRow(name).has("link")).as(name).isFalse();
            assertThat(users.user(new UserId(name))).isEmpty();
        }
    }

    @Test
    void a_users_file_is_not_imported() throws Exception {
        importList("lea", course, "s1:" + TeachingFixture.HASH.text() + ":admin");
        assertThat(users.user(S1)).isEmpty();
    }

    @Test
    void without_account_creation_the_invitation_waits_for_the_first_sign_in() throws Exception {
        fixture.settings = new TeachingSettings(fixture.settings.lecturers(), Optional.empty(), false);
        importRow("s1");
        assertThat(users.user(S1)).isEmpty();
        fixture.addUser("s1");
        status("s1", "POST", "/membership");
        assertThat(students()).containsExactly("s1");
    }

    @Test
    void there_is_no_link_to_an_unused_account_that_someone_else_created() throws Exception {
        users.add(new UserId("s2"), Optional.empty(), Set.of(Rosters.groupOf(course)));
        importList("leo", create("leo", PLAN), "user\ns1");
        for (String name : List.of("s1", "s2", "s1", "s2")) {
            assertThat(importRow(name).has("link")).isFalse();
            assertThat(status("lea", "POST", "/members/" + name + "/password-link"))
                    .isEqualTo(404);
        }
    }

    @Test
    void there_is_no_new_link_once_another_course_has_invited_the_account() throws Exception {
        importRow("s1");
        assertThat(passwordLink().status()).isEqualTo(200);
        importList("leo", create("leo", PLAN), "user\ns1");
        assertThat(passwordLink().status()).isEqualTo(409);
    }

    @Test
    void all_links_end_with_the_first_use() throws Exception {
        JsonNode first = importRow("s1");
        JsonNode second = RestApiFixture.body(passwordLink());
        assertThat(accepts(second)).isTrue();
        assertThat(accepts(first)).isFalse();
        assertThat(accepts(second)).isFalse();
        assertThat(importRow("s1").has("link")).isFalse();
        assertThat(passwordLink().status()).isEqualTo(409);
    }

    @ParameterizedTest
    @ValueSource(strings = {"group", "name", "removal"})
    void a_link_ends_when_the_rights_of_the_account_change(String change) throws Exception {
        JsonNode row = importRow("s1");
        switch (change) {
            case "group" -> users.addToGroup(S1, "staff");
            case "name" -> api.registered.namesWithRights.add(S1);
            default -> status("lea", "DELETE", "/members/s1");
        }
        assertThat(accepts(row)).isFalse();
        assertThat(passwordLink().status()).isIn(404, 409);
    }

    @Test
    void importing_again_does_not_change_the_address() throws Exception {
        importList("lea", course, "user,name,email\ns1,Student One,s1@uni.example");
        String changed = "user,name,email\ns1,Student One,lea@uni.example";
        send("lea", "POST", "/roster?apply=true&mail=true", changed);
        users.setPassword(S1, TeachingFixture.HASH);
        send("lea", "POST", "/roster?apply=true&mail=true", changed);
        assertThat(api.registered.sentEmails).singleElement().asString().startsWith("s1@uni.example ");
        assertThat(users.profiles().of(users.user(S1).orElseThrow().id()).email())
                .isEqualTo("s1@uni.example");
    }

    @Test
    void a_new_password_link_goes_only_to_an_address_that_the_student_has_confirmed() throws Exception {
        importRow("s1");
        users.setPassword(S1, TeachingFixture.HASH);
        assertThat(passwordLink().status()).isEqualTo(409);
        status("s1", "POST", "/membership/address");
        Answer.Whole sent = api.send(TeachingFixture.request("lea", "POST", path(course) + "/members/s1/password-link")
                .at("https", "other.example"));
        assertThat(RestApiFixture.body(sent)).isEmpty();
        assertThat(passwordLink().status()).as("a second request at once").isEqualTo(409);
        assertThat(api.registered.email.sent)
                .singleElement()
                .asString()
                .contains("to=s1@uni.example", "https://portal.example/invitation");
    }

    @Test
    void an_emailed_link_needs_no_other_gateway_and_works_once() throws Exception {
        String code = emailedCode();
        api.registered.email.otherGateways = (_, _) -> false;
        UserInvitations links = api.registered.users.invitations();
        assertThat(links.accept(code, "", "a desk by the window")).isInstanceOf(UserInvitations.Outcome.Accepted.class);
        assertThat(links.find(code)).isEqualTo(new UserInvitations.Status.Invalid());
    }

    @Test
    void an_emailed_link_ends_when_the_student_may_no_longer_get_one() throws Exception {
        String code = emailedCode();
        users.addToGroup(S1, "admin");
        assertThat(api.registered.users.invitations().find(code)).isEqualTo(new UserInvitations.Status.Invalid());
    }

    private String emailedCode() throws Exception {
        fixture.join(course, "s1", CourseRole.STUDENT);
        status("s1", "POST", "/membership/address");
        assertThat(passwordLink().status()).isEqualTo(200);
        return api.registered.email.lastCode();
    }

    @Test
    void a_confirmation_does_not_outlast_the_password() throws Exception {
        fixture.join(course, "s1", CourseRole.STUDENT);
        assertThat(status("s1", "POST", "/membership/address")).isEqualTo(204);
        users.setPassword(S1, new PasswordHash(TeachingFixture.HASH.text().replace("CG+", "DG+")));
        assertThat(passwordLink().status()).isEqualTo(409);
    }

    @Test
    void the_staff_sees_only_the_state_and_errors_of_students_in_the_apps_of_the_course() throws Exception {
        api.agent.offer(FakeAgent.app("diary", "Diary", Audience.EVERYBODY), Optional.empty());
        fixture.join(course, "s1", CourseRole.STUDENT);
        Session shown = fixture.start("s1", "faithful");
        fixture.pageErrors.put(shown.id(), new PageError(FakeAgent.NOW, FakeAgent.NOW, "object 'x' not found", 1));
        assertThat(fixture.teaching.teaches(principal("lea"), shown)).isTrue();
        assertThat(fixture.teaching.teaches(principal("leo"), shown)).isFalse();
        for (Session hidden : List.of(fixture.start("s1", "diary"), fixture.start("ben", "faithful"))) {
            assertThat(fixture.teaching.teaches(principal("lea"), hidden)).isFalse();
            assertThat(status("lea", "POST", "/sessions/" + hidden.id() + "/restart"))
                    .isEqualTo(404);
        }
        assertThat(members().findValuesAsText("id")).containsExactly(shown.id().value());
        assertThat(members().toString()).contains("object 'x' not found").doesNotContain("private-name");
        for (String part : List.of("", "/logs", "/sharing"))
            assertThat(api.send(TestRequest.get(ApiProtocol.SESSIONS + "/" + shown.id() + part)
                                    .as("lea"))
                            .status())
                    .isEqualTo(404);
        assertThat(status("lea", "GET", "/attendance")).isEqualTo(404);
    }

    @Test
    void only_the_lecturer_changes_a_course_and_only_its_staff_sees_the_class() throws Exception {
        api.agent.redefine(FakeAgent.app("faithful", "Faithful", Audience.EVERYBODY.managedBy(Set.of("ben"))));
        fixture.join(course, "s1", CourseRole.STUDENT);
        fixture.join(course, "tutor", CourseRole.ASSISTANT);
        for (String user : List.of("ben", "leo", "s1", "tutor")) {
            assertThat(status(user, "GET", "/members")).isEqualTo(user.equals("tutor") ? 200 : 404);
            for (String part : List.of("", "/roster", "/members", "/members/s1/password-link"))
                assertThat(status(user, "POST", part)).as(user + part).isEqualTo(404);
            for (String part : List.of("", "/members/s1"))
                assertThat(status(user, "DELETE", part)).isEqualTo(404);
        }
        course = create("ben", PLAN);
        assertThat(status("ben", "POST", "/roster"))
                .as("a manager's own course")
                .isEqualTo(404);
    }

    @Test
    void the_staff_loses_its_rights_with_the_role_of_the_lecturer() throws Exception {
        fixture.join(course, "tutor", CourseRole.ASSISTANT);
        fixture.settings = new TeachingSettings(Audience.only(Set.of(), Set.of()), Optional.empty(), true);
        assertThat(status("lea", "GET", "/members")).isEqualTo(404);
        assertThat(status("tutor", "GET", "/members")).isEqualTo(404);
    }

    @ParameterizedTest
    @CsvSource({
        "ben,assistant,204",
        "leo,lecturer,204",
        "ben,lecturer,409",
        "ada,assistant,409",
        "lea,student,409",
        "unknown,student,404",
        "ben,admin,400"
    })
    void an_invitation_needs_a_suitable_user(String user, String role, int status) throws Exception {
        assertThat(send("lea", "POST", "/members", Json.text(Map.of("user", user, "role", role)))
                        .status())
                .isEqualTo(status);
    }

    @Test
    void the_only_lecturer_cannot_leave() throws Exception {
        assertThat(status("lea", "DELETE", "/membership")).isEqualTo(409);
    }

    @Test
    void a_restricted_app_opens_to_students_only_while_the_settings_list_it() throws Exception {
        App lab = FakeAgent.app("lab", "Lab", new Audience(Set.of(), Set.of("staff")));
        api.agent.offer(lab, Optional.empty());
        CourseAudiences audiences = new CourseAudiences(fixture.rosters);
        TeachingSettings before = fixture.settings;
        importRow("s1");
        importRow("s2");
        importRow("ben");
        assertThat(send("lea", "POST", "", PLAN.replace("faithful", "lab")).status())
                .isEqualTo(403);
        fixture.settings = new TeachingSettings(before.lecturers(), Optional.of(List.of(lab.id())), true);
        send("lea", "POST", "", PLAN.replace("faithful", "lab"));
        assertThat(audiences.withMembers(lab).audience().users())
                .extracting(UserId::value)
                .containsOnly("lea", "s1", "s2");
        status("lea", "DELETE", "/members/s2");
        assertThat(audiences.withMembers(lab).audience().users())
                .extracting(UserId::value)
                .containsOnly("lea", "s1");
        fixture.settings = before;
        assertThat(audiences.withMembers(lab)).isEqualTo(lab);
    }

    @Test
    void a_lecturer_can_start_editors_only_for_students_who_joined() throws Exception {
        String plan = PLAN.replace(":90", ":90,\"editors\":true");
        assertThat(send("lea", "POST", "", plan).status()).isEqualTo(200);
        assertThat(send("lea", "POST", "", plan.replace(":90", ":90,\"groups\":[\"staff\"]"))
                        .status())
                .isEqualTo(403);
    }

    @Test
    void a_lecturer_cannot_lower_the_reservation_of_an_app() throws Exception {
        assertThat(send("lea", "POST", "", PLAN.replace(":90", ":90,\"reserve\":50"))
                        .status())
                .isEqualTo(403);
    }

    @Test
    void neither_a_namesake_nor_an_heir_takes_the_place_of_a_removed_student() throws Exception {
        importRow("s1");
        users.remove(S1);
        users.handOver(S1, new UserId("ben"));
        fixture.addUser("s1");
        assertThat(students()).isEmpty();
    }

    @Test
    void a_course_has_a_maximum_size() throws Exception {
        String list = IntStream.range(0, EnrollmentStore.MAX_MEMBERS)
                .mapToObj(i -> "s" + i)
                .collect(Collectors.joining("\n", "user\n", ""));
        assertThat(RestApiFixture.body(send("lea", "POST", "/roster", list)).findValuesAsText("why"))
                .containsExactly("the course is full");
    }

    @Test
    void a_student_who_accepts_during_a_partition_loses_the_group_if_removed_on_another_node() throws Exception {
        fixture.addUser("s1", "lab");
        importRow("s1");
        RegisteredUser invited = users.user(S1).orElseThrow();
        Set<String> groups = Set.of("lab", Rosters.groupOf(course));
        RegisteredUser accepted = invited.with(invited.administered().withGroups(groups, "other"));
        status("lea", "DELETE", "/members/s1");

        api.registered.registry.records().merge(Map.of(accepted.id().value(), accepted));
        assertThat(users.user(S1).orElseThrow().groups()).containsExactly("lab");

        importRow("s1");
        status("s1", "POST", "/membership");
        assertThat(users.user(S1).orElseThrow().groups()).isEqualTo(groups);
    }

    @Test
    void a_concurrent_acceptance_does_not_count_for_a_later_invitation() {
        Enrollment invited = Enrollment.none(course, AccountId.derived(S1, 0)).offer(CourseRole.STUDENT, "", "a");
        Enrollment merged = invited.end("b").offer(CourseRole.STUDENT, "", "b").merged(invited.accept("a"));
        assertThat(merged.role()).isEmpty();
        assertThat(merged.accept("a").role()).contains(CourseRole.STUDENT);
    }

    @Test
    void an_assistant_keeps_the_group_that_an_administrator_gave() throws Exception {
        fixture.addUser("s1", Rosters.groupOf(course));
        send("lea", "POST", "/members", Json.text(Map.of("user", "s1", "role", "assistant")));
        assertThat(status("s1", "POST", "/membership")).isEqualTo(204);
        assertThat(users.user(S1).orElseThrow().groups()).containsExactly(Rosters.groupOf(course));
    }

    @Test
    void the_lecturer_can_repeat_a_deletion_until_all_students_have_lost_the_group() throws Exception {
        importRow("s1");
        importRow("s2");
        List<Boolean> canRepeat = new ArrayList<>();
        api.registered.registry.onChange(
                () -> canRepeat.add(fixture.rosters.allows(principal("lea"), course, CourseAction.MANAGE)));
        assertThat(status("lea", "DELETE", "")).isEqualTo(204);
        assertThat(canRepeat).startsWith(true, true);
    }

    @Test
    void enrollments_converge_and_a_removal_wins() {
        Enrollment invited = Enrollment.none(course, AccountId.derived(S1, 0)).offer(CourseRole.STUDENT, "", "a");
        assertThat(invited.accept("a").merged(invited.end("b")).role()).isEmpty();
        MergeLaws.check(invited, Enrollment::merged, (it, by, random) -> switch (random.nextInt(4)) {
            case 0 -> it.offer(CourseRole.values()[random.nextInt(3)], by, by);
            case 1 -> it.accept(by);
            case 2 -> it.confirm(by, by).asCreated();
            default -> it.end(by);
        });
    }

    private String create(String user, String plan) throws Exception {
        return RestApiFixture.body(api.send(TeachingFixture.request(user, "POST", CourseResources.COURSES)
                        .json(plan)))
                .get("id")
                .asText();
    }

    private JsonNode importRow(String user) throws Exception {
        return importList("lea", course, "user,email\n" + user + "," + user + "@uni.example");
    }

    /// Returns the result for the first row.
    private JsonNode importList(String lecturer, String id, String list) throws Exception {
        return RestApiFixture.body(api.send(TeachingFixture.request(lecturer, "POST", path(id) + "/roster?apply=true")
                        .body("text/csv", list)))
                .get("items")
                .get(0);
    }

    private Answer.Whole passwordLink() throws Exception {
        return send("lea", "POST", "/members/s1/password-link", "");
    }

    private boolean accepts(JsonNode withLink) throws Exception {
        String code = withLink.get("link").asText().replaceFirst(".*code=", "");
        return invitations.accept(code, "", "a desk by the window") instanceof UserInvitations.Outcome.Accepted;
    }

    private JsonNode members() throws Exception {
        return RestApiFixture.body(send("lea", "GET", "/members", "")).get("items");
    }

    private List<String> students() {
        return fixture.rosters.students(course).stream()
                .map(it -> it.user().value())
                .toList();
    }

    private Principal principal(String user) {
        return users.account(new UserId(user)).orElseThrow().principal();
    }

    private int status(String user, String method, String part) throws Exception {
        return send(user, method, part, "").status();
    }

    private Answer.Whole send(String user, String method, String part, String body) throws Exception {
        return api.send(
                TeachingFixture.request(user, method, path(course) + part).json(body));
    }

    private static String path(String id) {
        return CourseResources.COURSES + "/" + id;
    }
}
