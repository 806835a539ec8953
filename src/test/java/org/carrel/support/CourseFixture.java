package org.carrel.support;

import java.time.Duration;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.carrel.config.catalog.AppCatalog;
import org.carrel.domain.app.AppId;
import org.carrel.domain.machine.Capacity;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.node.NodeLoad;
import org.carrel.domain.placement.HomeLocation;
import org.carrel.domain.placement.KnownNode;
import org.carrel.domain.placement.KnownNodes;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.Principal;
import org.carrel.domain.user.UserId;
import org.carrel.feature.courses.CourseStore;
import org.carrel.feature.courses.Courses;
import org.carrel.feature.courses.model.Course;
import org.carrel.feature.courses.model.Schedule;

/// A course service whose nodes and users are controlled by the test.
public final class CourseFixture {
    public final List<KnownNode> nodes = new ArrayList<>();
    public final List<Principal> people = new ArrayList<>();
    public final Map<Owner, NodeName> homes = new HashMap<>();
    /// The users whose homes can move to another node.
    public final Set<Owner> movable = new HashSet<>();

    public final TestClock clock = new TestClock();
    public final Courses courses;
    private final AppCatalog catalog;

    public CourseFixture(AppCatalog catalog) {
        this.catalog = catalog;
        CourseStore store = new CourseStore(Stores.map(CourseStore.TYPE));
        courses = new Courses(
                store,
                catalog,
                _ -> true,
                _ -> true,
                () -> people,
                (_, _) -> false,
                () -> new KnownNodes(nodes),
                key -> new HomeLocation.Local(Optional.ofNullable(homes.get(key.owner()))),
                (request, _) -> movable.contains(request.homeOwner()),
                List::of,
                () -> true,
                clock);
    }

    /// Adds a node that has memory for `sessions` sessions of a `FakeAgent.app`.
    public void addNode(String name, int sessions, KnownNode.Reach reach, boolean draining) {
        Capacity capacity = new Capacity(new Resources(1_000_000, (long) sessions << 28), 1000, 1);
        Set<AppId> apps = catalog.entries().stream().map(it -> it.app().id()).collect(Collectors.toSet());
        nodes.add(new KnownNode(
                new NodeName(name),
                reach,
                FakeAgent.NOW,
                draining,
                apps,
                Map.of(),
                new NodeLoad(capacity, Resources.NONE, 0, 0, 0),
                Optional.of(Set.of())));
    }

    /// Adds the users `s0`, `s1` and so on to the group `stats`.
    public void addStudents(int count) {
        for (int i = 0; i < count; i++) people.add(new Principal(new UserId("s" + i), Set.of("stats"), Set.of()));
    }

    /// Returns a course for the group `stats` with a single one-hour meeting.
    public static Course course(String title, String app, int people, Duration fromNow) {
        Schedule schedule = new Schedule(FakeAgent.NOW.plus(fromNow).atZone(ZoneOffset.UTC), Duration.ofHours(1), 1);
        return new Course(
                title, title, List.of("stats"), List.of(new AppId(app)), people, schedule, true, Course.RESERVE_ALL);
    }
}
