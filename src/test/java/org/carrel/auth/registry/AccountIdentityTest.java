package org.carrel.auth.registry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.carrel.support.AuthNode.hash;
import static org.carrel.support.AuthNode.replicate;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.Claims;
import org.carrel.domain.user.Principal;
import org.carrel.domain.user.ProviderId;
import org.carrel.domain.user.RegisteredUser;
import org.carrel.domain.user.Subject;
import org.carrel.domain.user.UserId;
import org.carrel.feature.users.UserInvitations;
import org.carrel.support.AuthNode;
import org.carrel.support.Stores;
import org.carrel.support.TestClock;
import org.carrel.support.TestRequest;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Checks that revoked access stays revoked despite reused names, partitions, clock skew and full disks.
///
/// The two nodes are partitioned until a test reconnects them. The second node's clock is ten minutes behind.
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
                .isInstanceOf(UserService.Outcome.Done.class);
        return node.registry.idOf(name);
    }

    private List<AuthNode> healedAndRestarted() throws IOException {
        replicate(one, behind);
        return List.of(one, behind, one.restarted(), behind.restarted());
    }

    @Test
    void an_invitation_that_becomes_invalid_while_the_password_is_hashed_creates_no_user() throws Exception {
        Duration lifetime = Duration.ofDays(1);
        UserInvitations slow = new UserInvitations(
                one.auth.signer(),
                one.users,
                one.auth.groupInvitations(),
                _ -> false,
                _ -> {
                    // The name is checked after the invitation, and before the hash.
                    clock.advance(lifetime);
                    return false;
                },
                _ -> Optional.empty(),
                (_, _) -> false,
                clock);
        String link = slow.createForGroup("class", 30, lifetime).code();
        assertThat(slow.accept(link, "ada", "a student's own password"))
                .isInstanceOf(UserInvitations.Outcome.Refused.class);
        assertThat(one.users.user(ADA)).isEmpty();
    }

    @Test
    void a_new_user_with_a_removed_name_inherits_no_tokens_sign_ins_or_resources() throws Exception {
        AccountId leaver = add(one, ADA, "leaver");
        TestRequest token = one.token(ADA);
        TestRequest cookie = one.signIn(ADA);
        one.users.remove(ADA);
        AccountId newcomer = add(one, ADA, "newcomer");

        for (AuthNode node : healedAndRestarted()) {
            assertThat(node.identify(token)).isEmpty();
            assertThat(node.identify(cookie)).isEmpty();
            assertThat(node.auth.tokens().list(ADA)).isEmpty();
            assertThat(node.registry.owns(ADA, leaver)).isFalse();
            assertThat(node.registry.isRemoved(leaver)).isTrue();
            assertThat(node.registry.owns(ADA, newcomer)).isTrue();
        }
    }

    @Test
    void a_token_created_during_a_users_removal_is_invalid_for_the_names_next_user() throws Exception {
        add(one, ADA, "leaver");
        replicate(one, behind);
        one.users.remove(ADA);
        add(one, ADA, "newcomer");
        TestRequest token = behind.token(ADA);
        assertThat(healedAndRestarted())
                .allSatisfy(node -> assertThat(node.identify(token)).isEmpty());
    }

    @Test
    void a_student_who_types_a_former_name_into_a_class_link_inherits_nothing() throws Exception {
        AccountId registered = add(one, ADA, "teacher");
        one.users.remove(ADA);
        one.addToUsersFile(BEN);
        AccountId inFile = one.registry.idOf(BEN);
        TestRequest token = one.token(BEN);
        one.removeFromUsersFile(BEN);

        String link =
                one.invitations.createForGroup("class", 30, Duration.ofDays(1)).code();
        for (UserId name : List.of(ADA, BEN))
            assertThat(one.invitations.accept(link, name.value(), "a student's own password"))
                    .isInstanceOf(UserInvitations.Outcome.Accepted.class);
        for (AuthNode node : healedAndRestarted()) {
            assertThat(node.registry.nameOf(registered)).isEmpty();
            assertThat(node.registry.nameOf(inFile)).isEmpty();
            assertThat(node.registry.isRemoved(inFile)).isTrue();
            assertThat(node.identify(token)).isEmpty();
        }
    }

    @Test
    void a_class_link_refuses_a_former_name_to_which_the_settings_give_rights() throws Exception {
        one.namedInSettings.addAll(List.of(ADA, BEN));
        add(one, ADA, "teacher");
        one.users.remove(ADA);
        String link =
                one.invitations.createForGroup("class", 30, Duration.ofDays(1)).code();
        assertThat(one.invitations.accept(link, "ada", "a student's own password"))
                .isInstanceOf(UserInvitations.Outcome.Refused.class);
        assertThat(one.invitations.accept(link, "ben", "a student's own password"))
                .as("listed in advance")
                .isInstanceOf(UserInvitations.Outcome.Accepted.class);
    }

    @Test
    void a_class_link_refuses_a_new_name_that_leads_to_a_system_account() throws Exception {
        one.withSystemAccount.add(ADA);
        String link =
                one.invitations.createForGroup("class", 30, Duration.ofDays(1)).code();
        assertThat(one.invitations.accept(link, "Ada", "a student's own password"))
                .isInstanceOf(UserInvitations.Outcome.Refused.class);
    }

    @Test
    void a_user_who_left_the_users_file_can_be_removed_and_handed_over() throws Exception {
        one.addToUsersFile(ADA);
        AccountId inFile = one.registry.idOf(ADA);
        add(one, BEN, "heir");
        assertThat(one.users.remove(ADA)).isInstanceOf(UserService.Outcome.Unknown.class);
        one.removeFromUsersFile(ADA);
        assertThat(one.users.remove(ADA)).isInstanceOf(UserService.Outcome.Done.class);
        assertThat(one.users.handOver(ADA, BEN)).isEmpty();
        assertThat(one.registry.owns(BEN, inFile)).isTrue();
    }

    @Test
    void rejects_a_client_certificate_of_an_earlier_user_with_the_same_name() throws Exception {
        add(one, ADA, "leaver");
        Instant issued = clock.instant();
        assertThat(one.auth.identities().byCertificate(ADA, issued)).isPresent();
        clock.advance(Duration.ofDays(1));
        one.users.remove(ADA);
        add(one, ADA, "newcomer");
        assertThat(one.auth.identities().byCertificate(ADA, issued)).isEmpty();
        assertThat(one.users.handOver(ADA, ADA)).isEmpty();
        assertThat(one.auth.identities().byCertificate(ADA, issued)).isEmpty();
        assertThat(one.auth.identities().byCertificate(ADA, clock.instant())).isPresent();
    }

    @Test
    void only_a_reused_name_has_a_former_account_even_after_a_hand_over() throws Exception {
        AccountId leaver = add(one, ADA, "leaver");
        assertThat(one.registry.formerAccountOf(ADA)).isEmpty();
        one.users.remove(ADA);
        add(one, ADA, "newcomer");
        assertThat(one.registry.formerAccountOf(ADA)).contains(leaver);
        assertThat(one.users.handOver(ADA, ADA)).isEmpty();
        assertThat(one.registry.formerAccountOf(ADA)).contains(leaver);
    }

    @Test
    void an_administrator_can_transfer_resources_but_not_tokens() throws Exception {
        AccountId leaver = add(one, ADA, "leaver");
        TestRequest token = one.token(ADA);
        assertThat(one.users.handOver(ADA, BEN)).get().asString().contains("ben does not exist");
        add(one, BEN, "heir");
        assertThat(one.users.handOver(ADA, BEN)).get().asString().contains("remove that user first");
        one.users.remove(ADA);
        assertThat(one.users.handOver(ADA, BEN)).isEmpty();

        for (AuthNode node : healedAndRestarted()) {
            assertThat(node.registry.owns(BEN, leaver)).isTrue();
            assertThat(node.registry.nameOf(leaver)).isEmpty();
            assertThat(node.identify(token)).isEmpty();
        }
        one.users.remove(BEN);
        add(one, BEN, "next");
        assertThat(one.registry.ownerOf(leaver)).isEmpty();
        assertThat(one.users.handOver(BEN, BEN)).isEmpty();
        assertThat(one.registry.owns(BEN, leaver)).isTrue();
    }

    @Test
    void a_user_who_is_imported_from_the_users_file_stays_the_same_account() throws Exception {
        one.addToUsersFile(ADA);
        AccountId inFile = one.registry.idOf(ADA);
        assertThat(behind.registry.idOf(ADA)).as("derived without the file").isEqualTo(inFile);
        TestRequest token = one.token(ADA);
        one.users.importFromUsersFile(ADA, hash("ada"), Set.of());
        one.removeFromUsersFile(ADA);

        for (AuthNode node : healedAndRestarted()) {
            assertThat(node.registry.idOf(ADA)).isEqualTo(inFile);
            assertThat(node.identify(token)).isPresent();
        }
    }

    @Test
    void removing_a_registered_user_who_is_still_in_the_users_file_keeps_their_resources() throws Exception {
        one.addToUsersFile(ADA);
        one.users.importFromUsersFile(ADA, hash("ada"), Set.of());
        AccountId before = one.registry.idOf(ADA);
        one.users.remove(ADA);
        assertThat(one.registry.owns(ADA, before)).isTrue();
        assertThat(one.registry.nameOf(before)).contains(ADA);
        assertThat(one.identify(one.token(ADA))).isPresent();
    }

    @Test
    void only_the_first_user_of_a_name_gets_what_was_granted_to_it_in_advance() throws Exception {
        AccountId granted = one.registry.idOf(ADA);
        add(one, ADA, "first");
        assertThat(one.registry.owns(ADA, granted)).isTrue();
        one.users.remove(ADA);
        AccountId grantedLater = one.registry.idOf(ADA);
        add(one, ADA, "second");
        assertThat(List.of(granted, grantedLater)).noneMatch(id -> one.registry.owns(ADA, id));
    }

    @Test
    void revocations_win_over_later_changes_made_across_a_partition() throws Exception {
        UserId demoted = new UserId("demoted");
        for (UserId name : List.of(ADA, BEN, demoted)) add(behind, name, "first", "admin");
        TestRequest token = behind.token(ADA);
        replicate(one, behind);
        behind.users.remove(ADA);
        behind.users.disable(BEN);
        behind.users.setGroups(demoted, Set.of());
        clock.advance(Duration.ofMinutes(1));
        for (UserId name : List.of(ADA, BEN, demoted)) {
            one.users.setPassword(name, hash("second"));
            one.users.setGroups(name, Set.of("admin", "stats"));
            one.users.enable(name);
        }

        for (AuthNode node : healedAndRestarted()) {
            assertThat(node.identify(token)).isEmpty();
            assertThat(node.users.list()).extracting(RegisteredUser::user).containsExactly(BEN, demoted);
            assertThat(node.registry.find(BEN)).isEmpty();
            assertThat(node.registry.groupsOf(demoted)).containsExactly("stats");
            assertThat(node.registry.passwordEntry(demoted).orElseThrow().hash())
                    .isEqualTo(hash("second"));
        }
    }

    @Test
    void two_users_who_got_the_same_name_in_a_partition_both_survive_with_an_alert() throws Exception {
        AccountId first = add(behind, ADA, "first");
        AccountId second = add(one, ADA, "second", "admin");
        TestRequest firstToken = behind.token(ADA);
        TestRequest secondToken = one.token(ADA);
        TestRequest secondCookie = one.signIn(ADA);
        replicate(one, behind);
        UserId renamed = one.registry.nameOf(second).orElseThrow();
        assertThat(renamed.value()).matches("ada-[0-9a-f]{6}");

        for (AuthNode node : healedAndRestarted()) {
            assertThat(node.identify(firstToken).map(Principal::groups)).contains(Set.of());
            assertThat(node.identify(secondToken).map(Principal::user)).contains(renamed);
            assertThat(node.identify(secondCookie)).isEmpty();
            assertThat(node.registry.passwordEntry(renamed).orElseThrow().hash())
                    .isEqualTo(hash("second"));
            assertThat(node.registry.owns(ADA, first)).isTrue();
            assertThat(node.registry.owns(ADA, second)).isFalse();
            assertThat(node.registry.activeAlerts())
                    .singleElement()
                    .satisfies(it -> assertThat(it.what()).contains(renamed.value()));
        }

        one.users.remove(ADA);
        assertThat(one.registry.find(ADA))
                .as("the name does not pass to the other user")
                .isEmpty();
        one.users.remove(renamed);
        add(one, BEN, "second");
        assertThat(one.restarted().users.handOver(renamed, BEN)).isEmpty();
        assertThat(one.registry.activeAlerts()).isEmpty();
    }

    @Test
    void a_user_renamed_in_a_conflict_stays_distinct_from_a_new_user_with_that_name() throws Exception {
        add(behind, ADA, "first");
        AccountId second = add(one, ADA, "second");
        TestRequest token = one.token(ADA);
        Stores.send(behind.store, true, one.store, true);
        UserId contested = one.registry.nameOf(second).orElseThrow();
        AccountId newcomer = add(behind, contested, "newcomer", "admin");

        for (AuthNode node : healedAndRestarted()) {
            UserId renamed = node.registry.nameOf(second).orElseThrow();
            assertThat(renamed).isNotEqualTo(contested);
            assertThat(node.registry.idOf(renamed)).isEqualTo(second);
            assertThat(node.registry.idOf(contested)).isEqualTo(newcomer);
            assertThat(node.identify(token).map(Principal::user)).contains(renamed);
        }
    }

    @Test
    void a_sign_out_ends_sign_ins_that_followed_an_earlier_sign_out_on_another_node() throws Exception {
        add(one, ADA, "ada");
        replicate(one, behind);
        one.auth.signOutEverywhere(ADA, TestRequest.get("/"));
        TestRequest cookie = one.signIn(ADA);
        clock.advance(Duration.ofHours(1));
        behind.auth.signOutEverywhere(ADA, TestRequest.get("/"));
        for (AuthNode node : healedAndRestarted())
            assertThat(node.identify(cookie)).isEmpty();
    }

    @Test
    void a_person_who_signs_in_on_two_partitioned_nodes_has_one_account() throws Exception {
        Claims claims = new Claims(new Subject(new ProviderId("uni"), "1"), "ada", Optional.of(Set.of()));
        for (AuthNode node : List.of(one, behind))
            new ProviderEnrolments(node.registry, _ -> Optional.empty(), RemoteUserNames.NONE, Map.of(), clock)
                    .enrol(claims);
        assertThat(healedAndRestarted())
                .allSatisfy(node -> assertThat(node.users.list()).hasSize(1));
    }

    @Test
    void a_sign_out_at_a_node_whose_clock_is_behind_ends_recent_sign_ins() throws Exception {
        add(one, ADA, "ada");
        replicate(one, behind);
        TestRequest recent = one.signIn(ADA);
        behind.auth.signOutEverywhere(ADA, TestRequest.get("/"));
        TestRequest concurrent = one.signIn(ADA);
        for (AuthNode node : healedAndRestarted()) {
            assertThat(node.identify(recent)).isEmpty();
            assertThat(node.identify(concurrent)).isEmpty();
        }
    }

    @Test
    void a_sign_out_at_a_node_whose_clock_is_ahead_does_not_lock_the_user_out() throws Exception {
        add(one, ADA, "ada");
        one.auth.signOutEverywhere(ADA, TestRequest.get("/"));
        replicate(one, behind);
        assertThat(one.identify(behind.signIn(ADA))).isPresent();
    }

    @Test
    void exempting_a_browser_on_one_node_does_not_undo_its_sign_out_on_another() throws Exception {
        add(one, ADA, "ada");
        replicate(one, behind);
        TestRequest stolen = one.signIn(ADA);
        behind.auth.signOutEverywhere(ADA, TestRequest.get("/"));
        for (int i = 0; i < 3; i++) one.auth.signOutEverywhere(ADA, stolen);
        assertThat(one.identify(stolen)).isPresent();
        assertThat(healedAndRestarted())
                .allSatisfy(node -> assertThat(node.identify(stolen)).isEmpty());
    }

    @Test
    void class_links_can_be_revoked_and_reissued_despite_clock_skew() throws Exception {
        String early =
                one.invitations.createForGroup("class", 30, Duration.ofDays(1)).code();
        replicate(one, behind);
        behind.invitations.revokeGroupLinks("class");
        String later = behind.invitations
                .createForGroup("class", 30, Duration.ofDays(1))
                .code();
        for (AuthNode node : healedAndRestarted()) {
            assertThat(node.invitations.find(early)).isInstanceOf(UserInvitations.Status.Invalid.class);
            assertThat(node.invitations.find(later)).isInstanceOf(UserInvitations.Status.Valid.class);
        }
    }

    @Test
    void every_revocation_takes_effect_at_a_node_whose_disk_is_full() throws Exception {
        for (UserId name : List.of(ADA, BEN)) add(one, name, name.value());
        List<TestRequest> credentials = List.of(one.token(ADA), one.token(ADA), one.signIn(ADA), one.token(BEN));
        String link =
                one.invitations.createForGroup("class", 30, Duration.ofDays(1)).code();
        replicate(one, behind);
        behind.disk.setFull(true);

        one.auth.tokens().revoke(ADA, one.auth.tokens().list(ADA).getFirst().id());
        behind.auth
                .tokens()
                .revoke(ADA, behind.auth.tokens().list(ADA).getLast().id());
        behind.auth.signOut(credentials.get(2));
        behind.users.remove(BEN);
        behind.invitations.revokeGroupLinks("class");
        replicate(one, behind);
        behind.disk.setFull(false);
        assertThat(behind.store.save()).isTrue();

        for (AuthNode node : List.of(one, behind, behind.restarted())) {
            assertThat(credentials)
                    .allSatisfy(
                            credential -> assertThat(node.identify(credential)).isEmpty());
            assertThat(node.invitations.find(link)).isInstanceOf(UserInvitations.Status.Invalid.class);
        }
    }
}
