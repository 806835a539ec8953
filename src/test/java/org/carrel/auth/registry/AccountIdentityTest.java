package org.carrel.auth.registry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.carrel.support.AuthNode.hash;
import static org.carrel.support.AuthNode.heal;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.carrel.feature.users.UserInvitations;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.Claims;
import org.carrel.domain.user.Principal;
import org.carrel.domain.user.ProviderId;
import org.carrel.domain.user.RegisteredUser;
import org.carrel.domain.user.Subject;
import org.carrel.domain.user.UserId;
import org.carrel.support.AuthNode;
import org.carrel.support.Stores;
import org.carrel.support.TestClock;
import org.carrel.support.TestRequest;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Names that pass to somebody else, partitions, wrong clocks and full disks: a right that was taken away stays away.
/// The two nodes are partitioned until a test heals them, and the second one's clock is ten minutes behind.
class AccountIdentityTest {
    private static final UserId ADA = new UserId("ada");
    private static final UserId BEN = new UserId("ben");

    private final TestClock clock = new TestClock();

    @TempDir
    Path directory;

    private AuthNode one;
    private AuthNode behind;

    @BeforeEach
    void open() throws IOException {
        one = new AuthNode(directory, clock);
        behind = new AuthNode(directory, InstantSource.offset(clock, Duration.ofMinutes(-10)));
    }

    private static AccountId add(AuthNode node, UserId name, String password, String... groups) throws Exception {
        assertThat(node.users.add(name, Optional.of(hash(password)), Set.of(groups)))
                .isInstanceOf(UserDesk.Outcome.Done.class);
        return node.register.idOf(name);
    }

    private List<AuthNode> healedAndRestarted() throws IOException {
        heal(one, behind);
        return List.of(one, behind, one.restarted(), behind.restarted());
    }

    @Test
    void a_newcomer_with_a_removed_name_inherits_no_token_sign_in_or_belongings() throws Exception {
        AccountId leaver = add(one, ADA, "leaver");
        TestRequest token = one.token(ADA);
        TestRequest cookie = one.signIn(ADA);
        one.users.remove(ADA);
        AccountId newcomer = add(one, ADA, "newcomer");

        for (AuthNode node : healedAndRestarted()) {
            assertThat(node.who(token)).isEmpty();
            assertThat(node.who(cookie)).isEmpty();
            assertThat(node.auth.tokens().list(ADA)).isEmpty();
            assertThat(node.register.owns(ADA, leaver)).isFalse();
            assertThat(node.register.isRemoved(leaver)).isTrue();
            assertThat(node.register.owns(ADA, newcomer)).isTrue();
        }
    }

    @Test
    void a_token_made_while_the_user_was_being_removed_elsewhere_does_not_reach_the_newcomer() throws Exception {
        add(one, ADA, "leaver");
        heal(one, behind);
        one.users.remove(ADA);
        add(one, ADA, "newcomer");
        TestRequest token = behind.token(ADA);
        assertThat(healedAndRestarted())
                .allSatisfy(node -> assertThat(node.who(token)).isEmpty());
    }

    @Test
    void a_student_who_types_a_former_name_into_a_class_link_inherits_nothing() throws Exception {
        AccountId registered = add(one, ADA, "teacher");
        one.users.remove(ADA);
        one.addToUsersFile(BEN);
        AccountId inFile = one.register.idOf(BEN);
        TestRequest token = one.token(BEN);
        one.removeFromUsersFile(BEN);

        String link = one.invitations.into("class", 30, Duration.ofDays(1)).code();
        for (UserId name : List.of(ADA, BEN))
            assertThat(one.invitations.accept(link, name.value(), "a student's own password"))
                    .isInstanceOf(UserInvitations.Outcome.Welcome.class);
        for (AuthNode node : healedAndRestarted()) {
            assertThat(node.register.nameOf(registered)).isEmpty();
            assertThat(node.register.nameOf(inFile)).isEmpty();
            assertThat(node.register.isRemoved(inFile)).isTrue();
            assertThat(node.who(token)).isEmpty();
        }
    }

    @Test
    void a_class_link_refuses_a_former_name_to_which_the_settings_give_rights() throws Exception {
        one.namedInSettings.addAll(List.of(ADA, BEN));
        add(one, ADA, "teacher");
        one.users.remove(ADA);
        String link = one.invitations.into("class", 30, Duration.ofDays(1)).code();
        assertThat(one.invitations.accept(link, "ada", "a student's own password"))
                .isInstanceOf(UserInvitations.Outcome.Refused.class);
        assertThat(one.invitations.accept(link, "ben", "a student's own password"))
                .as("listed in advance")
                .isInstanceOf(UserInvitations.Outcome.Welcome.class);
    }

    @Test
    void a_user_who_left_the_users_file_can_be_removed_and_handed_over() throws Exception {
        one.addToUsersFile(ADA);
        AccountId inFile = one.register.idOf(ADA);
        add(one, BEN, "heir");
        assertThat(one.users.remove(ADA)).isInstanceOf(UserDesk.Outcome.Unknown.class);
        one.removeFromUsersFile(ADA);
        assertThat(one.users.remove(ADA)).isInstanceOf(UserDesk.Outcome.Done.class);
        assertThat(one.users.handOver(ADA, BEN)).isEmpty();
        assertThat(one.register.owns(BEN, inFile)).isTrue();
    }

    @Test
    void a_client_certificate_of_a_name_s_earlier_user_is_refused() throws Exception {
        add(one, ADA, "leaver");
        Instant issued = clock.instant();
        assertThat(one.auth.identities().byCertificate(ADA, issued)).isPresent();
        clock.advance(Duration.ofDays(1));
        one.users.remove(ADA);
        add(one, ADA, "newcomer");
        assertThat(one.auth.identities().byCertificate(ADA, issued)).isEmpty();
        assertThat(one.auth.identities().byCertificate(ADA, clock.instant())).isPresent();
    }

    @Test
    void an_administrator_can_hand_over_belongings_but_not_tokens() throws Exception {
        AccountId leaver = add(one, ADA, "leaver");
        TestRequest token = one.token(ADA);
        assertThat(one.users.handOver(ADA, BEN)).get().asString().contains("ben does not exist");
        add(one, BEN, "heir");
        assertThat(one.users.handOver(ADA, BEN)).get().asString().contains("remove that user first");
        one.users.remove(ADA);
        assertThat(one.users.handOver(ADA, BEN)).isEmpty();

        for (AuthNode node : healedAndRestarted()) {
            assertThat(node.register.owns(BEN, leaver)).isTrue();
            assertThat(node.who(token)).isEmpty();
        }
        one.users.remove(BEN);
        add(one, BEN, "next");
        assertThat(one.register.nameOf(leaver)).isEmpty();
        assertThat(one.users.handOver(BEN, BEN)).isEmpty();
        assertThat(one.register.owns(BEN, leaver)).isTrue();
    }

    @Test
    void a_user_who_is_imported_from_the_users_file_stays_the_same_account() throws Exception {
        one.addToUsersFile(ADA);
        AccountId inFile = one.register.idOf(ADA);
        assertThat(behind.register.idOf(ADA)).as("derived without the file").isEqualTo(inFile);
        TestRequest token = one.token(ADA);
        one.users.takeOver(ADA, hash("ada"), Set.of());
        one.removeFromUsersFile(ADA);

        for (AuthNode node : healedAndRestarted()) {
            assertThat(node.register.idOf(ADA)).isEqualTo(inFile);
            assertThat(node.who(token)).isPresent();
        }
    }

    @Test
    void removing_a_registered_user_who_is_still_in_the_users_file_keeps_the_belongings() throws Exception {
        one.addToUsersFile(ADA);
        one.users.takeOver(ADA, hash("ada"), Set.of());
        AccountId before = one.register.idOf(ADA);
        one.users.remove(ADA);
        assertThat(one.register.owns(ADA, before)).isTrue();
        assertThat(one.who(one.token(ADA))).isPresent();
    }

    @Test
    void only_the_first_user_of_a_name_gets_what_was_granted_to_it_in_advance() throws Exception {
        AccountId granted = one.register.idOf(ADA);
        add(one, ADA, "first");
        assertThat(one.register.owns(ADA, granted)).isTrue();
        one.users.remove(ADA);
        AccountId grantedLater = one.register.idOf(ADA);
        add(one, ADA, "second");
        assertThat(List.of(granted, grantedLater)).noneMatch(id -> one.register.owns(ADA, id));
    }

    @Test
    void a_removal_a_disabling_and_a_lost_group_win_over_later_changes_on_the_other_side() throws Exception {
        UserId demoted = new UserId("demoted");
        for (UserId name : List.of(ADA, BEN, demoted)) add(behind, name, "first", "admin");
        TestRequest token = behind.token(ADA);
        heal(one, behind);
        behind.users.remove(ADA);
        behind.users.disable(BEN);
        behind.users.groups(demoted, Set.of());
        clock.advance(Duration.ofMinutes(1));
        for (UserId name : List.of(ADA, BEN, demoted)) {
            one.users.password(name, hash("second"));
            one.users.groups(name, Set.of("admin", "stats"));
            one.users.enable(name);
        }

        for (AuthNode node : healedAndRestarted()) {
            assertThat(node.who(token)).isEmpty();
            assertThat(node.users.list()).extracting(RegisteredUser::user).containsExactly(BEN, demoted);
            assertThat(node.register.find(BEN)).isEmpty();
            assertThat(node.register.groupsOf(demoted)).containsExactly("stats");
            assertThat(node.register.byPassword(demoted).orElseThrow().hash()).isEqualTo(hash("second"));
        }
    }

    @Test
    void two_users_who_got_one_name_in_a_partition_both_survive_and_administrators_are_told() throws Exception {
        AccountId first = add(behind, ADA, "first");
        AccountId second = add(one, ADA, "second", "admin");
        TestRequest firstToken = behind.token(ADA);
        TestRequest secondToken = one.token(ADA);
        TestRequest secondCookie = one.signIn(ADA);
        heal(one, behind);
        UserId renamed = one.register.nameOf(second).orElseThrow();
        assertThat(renamed.value()).matches("ada-[0-9a-f]{6}");

        for (AuthNode node : healedAndRestarted()) {
            assertThat(node.who(firstToken).map(Principal::groups)).contains(Set.of());
            assertThat(node.who(secondToken).map(Principal::user)).contains(renamed);
            assertThat(node.who(secondCookie)).isEmpty();
            assertThat(node.register.byPassword(renamed).orElseThrow().hash()).isEqualTo(hash("second"));
            assertThat(node.register.owns(ADA, first)).isTrue();
            assertThat(node.register.owns(ADA, second)).isFalse();
            assertThat(node.register.present())
                    .singleElement()
                    .satisfies(it -> assertThat(it.what()).contains(renamed.value()));
        }

        one.users.remove(ADA);
        assertThat(one.register.find(ADA))
                .as("the name does not pass to the other user")
                .isEmpty();
        one.users.remove(renamed);
        add(one, BEN, "second");
        assertThat(one.restarted().users.handOver(renamed, BEN)).isEmpty();
        assertThat(one.register.present()).isEmpty();
    }

    @Test
    void a_user_who_was_renamed_in_a_conflict_is_not_confused_with_a_newcomer_who_got_the_new_name() throws Exception {
        add(behind, ADA, "first");
        AccountId second = add(one, ADA, "second");
        TestRequest token = one.token(ADA);
        Stores.send(behind.store, true, one.store, true);
        UserId contested = one.register.nameOf(second).orElseThrow();
        AccountId newcomer = add(behind, contested, "newcomer", "admin");

        for (AuthNode node : healedAndRestarted()) {
            UserId renamed = node.register.nameOf(second).orElseThrow();
            assertThat(renamed).isNotEqualTo(contested);
            assertThat(node.register.idOf(renamed)).isEqualTo(second);
            assertThat(node.register.idOf(contested)).isEqualTo(newcomer);
            assertThat(node.who(token).map(Principal::user)).contains(renamed);
        }
    }

    @Test
    void a_sign_out_ends_sign_ins_that_followed_an_earlier_sign_out_on_the_other_side() throws Exception {
        add(one, ADA, "ada");
        heal(one, behind);
        one.auth.signOutEverywhere(ADA, TestRequest.get("/"));
        TestRequest cookie = one.signIn(ADA);
        clock.advance(Duration.ofHours(1));
        behind.auth.signOutEverywhere(ADA, TestRequest.get("/"));
        for (AuthNode node : healedAndRestarted()) assertThat(node.who(cookie)).isEmpty();
    }

    @Test
    void one_person_who_signs_in_on_both_sides_of_a_partition_has_one_account() throws Exception {
        Claims claims = new Claims(new Subject(new ProviderId("uni"), "1"), "ada", Optional.of(Set.of()));
        for (AuthNode node : List.of(one, behind))
            new ProviderEnrolments(node.register, _ -> Optional.empty(), NamesElsewhere.NONE, Map.of(), clock)
                    .enrol(claims);
        assertThat(healedAndRestarted())
                .allSatisfy(node -> assertThat(node.users.list()).hasSize(1));
    }

    @Test
    void a_sign_out_at_a_node_whose_clock_is_behind_ends_recent_sign_ins() throws Exception {
        add(one, ADA, "ada");
        heal(one, behind);
        TestRequest recent = one.signIn(ADA);
        behind.auth.signOutEverywhere(ADA, TestRequest.get("/"));
        TestRequest concurrent = one.signIn(ADA);
        for (AuthNode node : healedAndRestarted()) {
            assertThat(node.who(recent)).isEmpty();
            assertThat(node.who(concurrent)).isEmpty();
        }
    }

    @Test
    void a_sign_out_at_a_node_whose_clock_is_ahead_does_not_lock_the_user_out() throws Exception {
        add(one, ADA, "ada");
        one.auth.signOutEverywhere(ADA, TestRequest.get("/"));
        heal(one, behind);
        assertThat(one.who(behind.signIn(ADA))).isPresent();
    }

    @Test
    void sparing_a_browser_on_one_side_does_not_undo_its_sign_out_on_the_other() throws Exception {
        add(one, ADA, "ada");
        heal(one, behind);
        TestRequest stolen = one.signIn(ADA);
        behind.auth.signOutEverywhere(ADA, TestRequest.get("/"));
        for (int i = 0; i < 3; i++) one.auth.signOutEverywhere(ADA, stolen);
        assertThat(one.who(stolen)).isPresent();
        assertThat(healedAndRestarted())
                .allSatisfy(node -> assertThat(node.who(stolen)).isEmpty());
    }

    @Test
    void class_links_are_revoked_and_issued_again_whatever_the_clocks_say() throws Exception {
        String early = one.invitations.into("class", 30, Duration.ofDays(1)).code();
        heal(one, behind);
        behind.invitations.end("class");
        String later = behind.invitations.into("class", 30, Duration.ofDays(1)).code();
        for (AuthNode node : healedAndRestarted()) {
            assertThat(node.invitations.find(early)).isInstanceOf(UserInvitations.Found.Over.class);
            assertThat(node.invitations.find(later)).isInstanceOf(UserInvitations.Found.Open.class);
        }
    }

    @Test
    void every_revocation_takes_effect_at_a_node_whose_disk_is_full() throws Exception {
        for (UserId name : List.of(ADA, BEN)) add(one, name, name.value());
        List<TestRequest> credentials = List.of(one.token(ADA), one.token(ADA), one.signIn(ADA), one.token(BEN));
        String link = one.invitations.into("class", 30, Duration.ofDays(1)).code();
        heal(one, behind);
        behind.disk.setFull(true);

        one.auth.tokens().revoke(ADA, one.auth.tokens().list(ADA).getFirst().id());
        behind.auth
                .tokens()
                .revoke(ADA, behind.auth.tokens().list(ADA).getLast().id());
        behind.auth.signOut(credentials.get(2));
        behind.users.remove(BEN);
        behind.invitations.end("class");
        heal(one, behind);
        behind.disk.setFull(false);
        assertThat(behind.store.save()).isTrue();

        for (AuthNode node : List.of(one, behind, behind.restarted())) {
            assertThat(credentials)
                    .allSatisfy(credential -> assertThat(node.who(credential)).isEmpty());
            assertThat(node.invitations.find(link)).isInstanceOf(UserInvitations.Found.Over.class);
        }
    }
}
