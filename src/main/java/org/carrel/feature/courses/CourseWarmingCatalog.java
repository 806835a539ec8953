package org.carrel.feature.courses;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.carrel.config.catalog.AppCatalog;
import org.carrel.config.catalog.ForwardingAppCatalog;
import org.carrel.domain.app.App;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.ExpectedUsers;
import org.carrel.domain.app.Published;
import org.carrel.domain.app.SessionVersion;
import org.carrel.domain.app.WarmSessionRules;
import org.carrel.domain.session.LogReaders;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.user.Owner;
import org.carrel.feature.courses.model.Course;

/// An app catalog that adjusts apps during course meetings. It adds warm sessions for the participants, and reduces
/// resource reservations if the course requests that. Each node applies the schedule by its own clock, so meetings need
/// not be started or ended explicitly.
public final class CourseWarmingCatalog extends ForwardingAppCatalog {
    private static final WarmSessionRules NO_WARM_SESSIONS =
            new WarmSessionRules(0, WarmSessionRules.MAX_SESSIONS, WarmSessionRules.DEFAULT_TTL);

    private final CourseStore store;
    private final Predicate<App> supportsWarm;
    private final UnaryOperator<App> withMembers;
    private final InstantSource time;
    private volatile OpenCourses open = new OpenCourses(List.of(), 0, List.of());

    /// The courses with a meeting in progress or about to begin. Every session placement needs this list, so it is
    /// cached for one second.
    private record OpenCourses(List<Course> all, long second, List<Course> courses) {}

    /// @param supportsWarm tests whether an app supports warm sessions
    /// @param withMembers adds the members of courses to an app's audience, also between meetings
    public CourseWarmingCatalog(
            AppCatalog delegate,
            CourseStore store,
            Predicate<App> supportsWarm,
            UnaryOperator<App> withMembers,
            InstantSource time) {
        super(delegate);
        this.withMembers = withMembers;
        this.store = store;
        this.supportsWarm = supportsWarm;
        this.time = time;
    }

    @Override
    public List<Entry> entries() {
        return delegate.entries().stream().map(this::adjustForCourses).toList();
    }

    @Override
    public Optional<Entry> find(AppId id) {
        return delegate.find(id).map(this::adjustForCourses);
    }

    @Override
    public Optional<Entry> find(SessionKey key) {
        return delegate.find(key).map(this::adjustForCourses);
    }

    @Override
    public boolean awaitFiles(Published published, Duration wait) throws IOException, InterruptedException {
        return delegate.awaitFiles(published, wait);
    }

    @Override
    public Optional<SessionVersion> versionOf(Session session) {
        return delegate.versionOf(session);
    }

    @Override
    public Optional<String> apiPathOf(Session session) {
        return delegate.apiPathOf(session);
    }

    @Override
    public Optional<Owner> storageOf(SessionKey key) {
        return delegate.storageOf(key);
    }

    @Override
    public Optional<LogReaders> logReaders(Session session) {
        return delegate.logReaders(session);
    }

    @Override
    public Optional<App> definition(AppId id) {
        return delegate.definition(id).map(withMembers);
    }

    private Entry adjustForCourses(Entry configured) {
        Entry entry = new Entry(withMembers.apply(configured.app()), configured.problem());
        Instant now = time.instant();
        List<Course> courses = openAt(now);
        if (courses.isEmpty()) return entry;
        App app = Course.applyReservation(entry.app(), courses);
        List<ExpectedUsers> expected = courses.stream()
                .filter(course -> course.warm() && course.apps().contains(app.id()) && supportsWarm.test(app))
                .flatMap(course -> course.schedule().currentOrNext(now).stream()
                        .map(it -> new ExpectedUsers(
                                course.title(),
                                it.from(),
                                it.until(),
                                Math.ceilDiv(course.people(), app.launching().seats()))))
                .toList();
        if (expected.isEmpty()) return new Entry(app, entry.problem());
        WarmSessionRules warm = app.launching().warm().orElse(NO_WARM_SESSIONS).expecting(expected);
        return new Entry(app.withLaunching(app.launching().with(warm)), entry.problem());
    }

    private List<Course> openAt(Instant now) {
        OpenCourses known = open;
        List<Course> all = store.all();
        if (known.all() == all && known.second() == now.getEpochSecond()) return known.courses();
        List<Course> courses = all.stream()
                .filter(it -> it.schedule()
                        .currentOrNext(now)
                        .filter(next -> next.isOpen(now))
                        .isPresent())
                .toList();
        open = new OpenCourses(all, now.getEpochSecond(), courses);
        return courses;
    }
}
