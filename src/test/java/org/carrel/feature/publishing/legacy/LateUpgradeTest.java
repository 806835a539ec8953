package org.carrel.feature.publishing.legacy;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.carrel.auth.identity.Accounts;
import org.carrel.cluster.store.ReplicatedMap;
import org.carrel.cluster.store.ReplicatedStore;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.SecretValue;
import org.carrel.domain.user.UserId;
import org.carrel.feature.courses.CourseRequest;
import org.carrel.feature.courses.CourseStore;
import org.carrel.feature.courses.LegacyCourses;
import org.carrel.feature.courses.LegacyCourses.Revision;
import org.carrel.feature.notices.Announcement;
import org.carrel.feature.notices.LegacyNotice;
import org.carrel.feature.notices.NoticeBoard;
import org.carrel.feature.notices.NoticeInfo;
import org.carrel.feature.publishing.accounts.ListedAccounts;
import org.carrel.feature.publishing.legacy.LegacyApp.Stamped;
import org.carrel.feature.publishing.model.AccountNames;
import org.carrel.feature.publishing.model.AppNames;
import org.carrel.feature.publishing.model.AppRecord;
import org.carrel.feature.publishing.model.Permissions;
import org.carrel.feature.publishing.model.PublishedApp;
import org.carrel.feature.publishing.service.PublishedAppStore;
import org.carrel.support.Stores;
import org.carrel.support.TestClock;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// A node that is upgraded late imports its old files into an empty store, and only then meets the other nodes. Its
/// copy can be older or newer than theirs, and the newer one must win.
class LateUpgradeTest {
    private static final String GUID = "c3d95cbd-0000-4000-8000-000000000001";
    private static final long STAMP = 1795341600000L;
    private static final UserId BEN = new UserId("ben");
    private static final AccountNames NAMES = new ListedAccounts(Accounts.BY_NAME);
    private static final Permissions CLOSED = Permissions.ownerOnly(BEN);
    private static final Permissions OPEN =
            new Permissions(Set.of(BEN, new UserId("cleo")), true, Set.of(new UserId("ada")), Set.of("lab"));

    private final TestClock clock = new TestClock();
    private Node early;
    private Node late;

    private final class Node {
        final ReplicatedStore store = Stores.inMemory(clock);
        final ReplicatedMap<AppRecord> apps = store.map(PublishedAppStore.TYPE);
        final LegacyApps oldApps = new LegacyApps(store, apps, Accounts.BY_NAME);
        final NoticeBoard board = new NoticeBoard(store.map(Announcement.TYPE), List::of, clock);
        final LegacyNotice oldNotice = new LegacyNotice(store, board.records());
        final CourseStore courses;
        final LegacyCourses oldCourses;

        Node() throws IOException {
            var records = store.map(CourseStore.TYPE);
            courses = new CourseStore(records);
            oldCourses = new LegacyCourses(store, records);
        }

        void change(UnaryOperator<AppRecord> change) throws IOException {
            apps.update(GUID, known -> change.apply(known.orElseThrow()));
        }

        LegacyApp exported() {
            return oldApps.export(apps.get(GUID).orElseThrow());
        }

        void importCourse(long stamp, CourseRequest plan) {
            oldCourses.receive(List.of(new Revision("c", stamp, plan)));
        }
    }

    @BeforeEach
    void open() throws IOException {
        early = new Node();
        late = new Node();
    }

    @Test
    void an_older_copy_of_an_app_restores_no_permission_or_variable() {
        early.oldApps.receive(closed(STAMP + 1));
        late.oldApps.receive(open(STAMP, "v1"));
        assertIsClosed(mergedApp());
    }

    @Test
    void an_older_copy_of_an_app_removes_no_permission_or_variable() {
        early.oldApps.receive(open(STAMP + 1, "v1"));
        late.oldApps.receive(closed(STAMP));
        assertIsOpen(mergedApp(), "v1");
    }

    @Test
    void a_newer_copy_of_an_app_wins_over_several_older_ones() {
        early.oldApps.receive(open(STAMP, "v1"));
        early.oldApps.receive(open(STAMP + 1, "v2"));
        late.oldApps.receive(open(STAMP + 2, "v3"));
        assertIsOpen(mergedApp(), "v3");
    }

    @Test
    void an_app_that_was_changed_back_wins_over_the_copy_in_between() {
        early.oldApps.receive(open(STAMP, "v1"));
        early.oldApps.receive(open(STAMP + 2, "v1"));
        late.oldApps.receive(open(STAMP + 1, "v2"));
        assertIsOpen(mergedApp(), "v1");
    }

    @Test
    void an_app_that_was_opened_during_the_upgrade_stays_open() throws IOException {
        early.oldApps.receive(closed(STAMP));
        // These changes raise the stamps of the copy that the late node has when it stops.
        for (int round = 0; round < 3; round++) {
            early.change(app -> opened(app, "v1").withPermissions(viewer("dan"), NAMES, "n"));
            early.change(this::closedAgain);
        }
        LegacyApp copy = early.exported();
        early.change(app -> opened(app, "v2"));
        late.oldApps.receive(copy);
        assertIsOpen(mergedApp(), "v2");
    }

    @Test
    void a_viewer_who_was_added_during_the_upgrade_stays() throws IOException {
        early.oldApps.receive(closed(STAMP));
        early.change(app -> app.withPermissions(viewer("dan"), NAMES, "n"));
        LegacyApp copy = early.exported();
        early.change(app -> app.withPermissions(viewer("eve"), NAMES, "n"));
        late.oldApps.receive(copy);
        assertThat(mergedApp().permissions()).isEqualTo(viewer("eve"));
    }

    @Test
    void an_app_that_was_closed_during_the_upgrade_stays_closed() throws IOException {
        early.oldApps.receive(open(STAMP, "v1"));
        early.change(this::closedAgain);
        late.oldApps.receive(open(STAMP, "v1"));
        assertIsClosed(mergedApp());
    }

    @Test
    void a_newer_copy_of_a_course_wins_over_several_older_ones() {
        early.importCourse(STAMP, plan(1, List.of("lab"), true));
        early.importCourse(STAMP + 1, plan(2, List.of("other"), true));
        CourseRequest newest = plan(3, List.of(), false);
        late.importCourse(STAMP + 2, newest);
        assertCourseIs(newest);
    }

    @Test
    void a_course_that_was_changed_during_the_upgrade_keeps_the_change() throws InterruptedException {
        early.importCourse(STAMP, plan(1, List.of("lab"), true));
        CourseRequest copy = plan(1, List.of("lab"), true);
        for (int people = 2; people <= 4; people++) {
            copy = plan(people, List.of("lab"), true);
            early.courses.put(copy.course("c"));
        }
        CourseRequest newest = plan(5, List.of(), false);
        early.courses.put(newest.course("c"));
        late.importCourse(STAMP + 3, copy);
        assertCourseIs(newest);
    }

    @Test
    void a_newer_notice_wins_over_several_older_ones() {
        early.oldNotice.receive(STAMP, notice("v1"));
        early.oldNotice.receive(STAMP + 1, notice("v2"));
        late.oldNotice.receive(STAMP + 2, Optional.empty());
        Stores.exchange(early.store, late.store);
        assertThat(early.board.shown()).isEmpty();
    }

    @Test
    void a_notice_that_was_withdrawn_during_the_upgrade_stays_withdrawn() throws Exception {
        early.oldNotice.receive(STAMP, notice("v1"));
        early.board.announce(Optional.empty());
        late.oldNotice.receive(STAMP, notice("v1"));
        Stores.exchange(early.store, late.store);
        assertThat(late.board.shown()).isEmpty();
    }

    private PublishedApp mergedApp() {
        Stores.exchange(early.store, late.store);
        assertThat(late.apps.get(GUID)).isEqualTo(early.apps.get(GUID));
        return early.apps.get(GUID).orElseThrow().view(NAMES);
    }

    private void assertCourseIs(CourseRequest plan) {
        Stores.exchange(early.store, late.store);
        assertThat(early.courses.all()).isEqualTo(late.courses.all()).containsExactly(plan.course("c"));
    }

    private static void assertIsOpen(PublishedApp app, String text) {
        assertThat(app.permissions()).isEqualTo(OPEN);
        assertThat(app.trusted()).isTrue();
        assertThat(app.names()).isEqualTo(names(text));
        assertThat(app.variables().values()).isEqualTo(Map.of("DB", new SecretValue(text)));
    }

    private static void assertIsClosed(PublishedApp app) {
        assertThat(app.permissions()).isEqualTo(CLOSED);
        assertThat(app.trusted()).isFalse();
        assertThat(app.names()).isEqualTo(names(""));
        assertThat(app.variables().values()).isEmpty();
    }

    private AppRecord opened(AppRecord app, String text) {
        return app.withPermissions(OPEN, NAMES, "n")
                .withTrusted(true, "n")
                .withNames(names(text), clock.instant(), "n")
                .withVariables(Map.of("DB", Optional.of(new SecretValue(text))), clock.instant(), "n");
    }

    private AppRecord closedAgain(AppRecord app) {
        return app.withPermissions(CLOSED, NAMES, "n")
                .withTrusted(false, "n")
                .withNames(names(""), clock.instant(), "n")
                .withVariables(Map.of("DB", Optional.empty()), clock.instant(), "n");
    }

    private static LegacyApp open(long stamp, String text) {
        return app(stamp, names(text), OPEN, true, Optional.of(new SecretValue(text)));
    }

    private static LegacyApp closed(long stamp) {
        return app(stamp, names(""), CLOSED, false, Optional.empty());
    }

    private static LegacyApp app(
            long stamp, AppNames names, Permissions permissions, boolean trusted, Optional<SecretValue> secret) {
        return new LegacyApp(
                GUID,
                123456789,
                BEN,
                Instant.ofEpochMilli(STAMP),
                new Stamped<>(stamp, names),
                new Stamped<>(stamp, permissions),
                new Stamped<>(stamp, trusted),
                new LegacyApp.StampedVariables(Map.of("DB", new Stamped<>(stamp, secret))),
                new LegacyApp.History(List.of(), List.of(), Set.of()),
                false);
    }

    /// An empty text gives the values that every record starts from.
    private static AppNames names(String text) {
        return new AppNames(text, text, new AppId("app" + text));
    }

    private static Permissions viewer(String name) {
        return new Permissions(Set.of(BEN), false, Set.of(new UserId(name)), Set.of());
    }

    private static CourseRequest plan(int people, List<String> groups, boolean warm) {
        return new CourseRequest(
                "Statistics",
                groups,
                List.of("quiz"),
                people,
                "2100-03-08T09:00",
                "Europe/Paris",
                90,
                2,
                warm,
                100,
                null);
    }

    private static Optional<NoticeInfo> notice(String text) {
        return Optional.of(new NoticeInfo(text, null, "info", null, null));
    }
}
