package org.carrel.feature.courses;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.carrel.domain.app.App;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.MachineApp;
import org.carrel.domain.app.Published;
import org.carrel.domain.app.Warm;
import org.carrel.feature.courses.model.Course;
import org.carrel.domain.app.ExpectedUsers;
import org.carrel.domain.app.LogReaders;
import org.carrel.domain.app.SessionVersion;
import org.carrel.domain.quota.Allowance;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.user.Owner;
import org.carrel.config.catalog.AppCatalog;

/// The apps as they are while courses take place: with warm sessions for their people, and counted with less where a
/// course says so. Each node reckons that by its own clock, so nobody has to begin a meeting or end it.
public final class CourseCatalog implements AppCatalog {
    private static final Warm NONE_USUALLY = new Warm(0, Warm.MOST, Warm.DEFAULT_TTL);

    private final AppCatalog ofSettings;
    private final CourseStore book;
    private final Predicate<App> warms;
    private final InstantSource time;
    private volatile Open open = new Open(List.of(), 0, List.of());

    /// Every placement asks, so which of all courses are open is reckoned once a second.
    private record Open(List<Course> all, long second, List<Course> courses) {}

    /// @param warms whether an app's sessions can be started before their users are known
    public CourseCatalog(AppCatalog ofSettings, CourseStore book, Predicate<App> warms, InstantSource time) {
        this.ofSettings = ofSettings;
        this.book = book;
        this.warms = warms;
        this.time = time;
    }

    @Override
    public List<Entry> entries() {
        return ofSettings.entries().stream().map(this::prepared).toList();
    }

    @Override
    public Set<AppId> ids() {
        return ofSettings.ids();
    }

    @Override
    public Optional<App> definition(AppId id) {
        return ofSettings.definition(id);
    }

    @Override
    public Optional<Entry> find(AppId id) {
        return ofSettings.find(id).map(this::prepared);
    }

    @Override
    public Optional<Entry> find(SessionKey key) {
        return ofSettings.find(key).map(this::prepared);
    }

    @Override
    public boolean awaitFiles(Published published, Duration wait) throws IOException, InterruptedException {
        return ofSettings.awaitFiles(published, wait);
    }

    @Override
    public Optional<SessionVersion> versionOf(Session session) {
        return ofSettings.versionOf(session);
    }

    @Override
    public Optional<Owner> storageOf(SessionKey key) {
        return ofSettings.storageOf(key);
    }

    @Override
    public Optional<LogReaders> logReaders(Session session) {
        return ofSettings.logReaders(session);
    }

    private Entry prepared(Entry entry) {
        Instant now = time.instant();
        List<Course> courses = openAt(now);
        if (courses.isEmpty()) return entry;
        App app = Course.prepared(entry.app(), courses);
        List<ExpectedUsers> expected = courses.stream()
                .filter(course -> course.warm() && course.apps().contains(app.id()) && warms.test(app))
                .flatMap(course -> course.schedule().coming(now).stream()
                        .map(it -> new ExpectedUsers(
                                course.title(),
                                it.from(),
                                it.until(),
                                Math.ceilDiv(course.people(), app.launching().seats()))))
                .toList();
        if (expected.isEmpty()) return new Entry(app, entry.obstacle());
        Warm warm = app.launching().warm().orElse(NONE_USUALLY).expecting(expected);
        return new Entry(app.launched(app.launching().with(warm)), entry.obstacle());
    }

    private List<Course> openAt(Instant now) {
        Open known = open;
        List<Course> all = book.all();
        if (known.all() == all && known.second() == now.getEpochSecond()) return known.courses();
        List<Course> courses = all.stream()
                .filter(it -> it.schedule()
                        .coming(now)
                        .filter(next -> next.isOpen(now))
                        .isPresent())
                .toList();
        open = new Open(all, now.getEpochSecond(), courses);
        return courses;
    }

    @Override
    public List<MachineApp> machines() {
        return ofSettings.machines();
    }

    @Override
    public Allowance allowance(App app, Owner user) {
        return ofSettings.allowance(app, user);
    }

    @Override
    public Optional<String> countedWith(Owner user) {
        return ofSettings.countedWith(user);
    }

    @Override
    public Optional<Logo> logo(AppId id) {
        return ofSettings.logo(id);
    }
}
