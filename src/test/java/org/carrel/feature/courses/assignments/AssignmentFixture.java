package org.carrel.feature.courses.assignments;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.carrel.api.ApiProtocol;
import org.carrel.base.RandomBytes;
import org.carrel.base.audit.Audit;
import org.carrel.base.json.Json;
import org.carrel.cluster.store.Conflicts;
import org.carrel.cluster.store.ReplicatedStore;
import org.carrel.domain.access.AccessPolicy;
import org.carrel.domain.access.CourseAction;
import org.carrel.domain.access.CourseRole;
import org.carrel.domain.app.AppId;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.placement.HomeLocations;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.Principal;
import org.carrel.domain.user.UserId;
import org.carrel.feature.courses.api.CourseMember;
import org.carrel.feature.courses.api.CourseRosters;
import org.carrel.feature.homes.api.Failovers;
import org.carrel.feature.homes.api.HomeLocator;
import org.carrel.support.FakeUsers;
import org.carrel.support.MemoryDisk;
import org.carrel.support.Stores;
import org.carrel.support.TestClock;
import org.carrel.support.TestRequest;
import org.carrel.web.rest.Route;

/// The assignments of an in-memory gateway. In every course, `lea` is the lecturer and `s1` is a student.
public final class AssignmentFixture implements CourseRosters {
    final TestClock clock = new TestClock();
    final MemoryHomes files = new MemoryHomes();
    final Map<String, CourseRole> roles = new TreeMap<>(Map.of("lea", CourseRole.LECTURER, "s1", CourseRole.STUDENT));
    final Set<String> unreachable = new HashSet<>();
    final MemoryDisk disk = new MemoryDisk();
    final FakeUsers users = new FakeUsers();
    final List<Failovers.Failover> unreturned = new ArrayList<>();
    private HomeLocations locations = HomeLocations.EMPTY;
    private HomeLocations origins = HomeLocations.EMPTY;
    private final HomeLocator locator = new HomeLocator() {
        @Override
        public HomeLocations locations() {
            return locations;
        }

        @Override
        public Optional<HomeLocations.Entry> origin(Owner owner) {
            return origins.entry(owner);
        }
    };
    final HomeInspector homes = new HomeInspector(files, users, locator, (_, _) -> unreturned);
    final List<AccountId> erased = new ArrayList<>();
    /// The users who have a session of an app that no course lists.
    final Set<Owner> active = new HashSet<>();

    boolean isDeleted;
    BooleanSupplier mayLackRecords = () -> false;
    final TestGateway first;
    private final Audit audit;

    public AssignmentFixture(Audit audit) {
        this.audit = audit;
        first = new TestGateway("n1", disk);
        files.put("lea/week1/task.R", "task");
    }

    /// A gateway that works only when the test tells it to.
    final class TestGateway {
        final AssignmentStore store;
        final ReplicatedStore replicated;
        final Conflicts conflicts;
        final Assignments assignments;
        final CourseStorage storage;
        private final NodeName node;

        TestGateway(String name, MemoryDisk disk) {
            replicated = Stores.on(disk, clock);
            CourseRosters rosters = AssignmentFixture.this;
            try {
                conflicts = Conflicts.watch(replicated);
                store = new AssignmentStore(replicated, clock);
                storage = new CourseStorage(store, rosters, homes);
                node = new NodeName(name);
                assignments = new Assignments(
                        storage,
                        _ -> List.of(),
                        apps -> apps.test(new AppId("other")) ? active : Set.of(),
                        node,
                        () -> mayLackRecords.getAsBoolean(),
                        () -> !unreachable.isEmpty(),
                        clock,
                        audit);
            } catch (IOException impossible) {
                throw new UncheckedIOException(impossible);
            }
        }

        void runDueTasks() {
            try (ExecutorService thread = Executors.newSingleThreadExecutor()) {
                new AssignmentScheduler(
                                store,
                                assignments.tasks,
                                node,
                                () -> Stream.of("n1", "n2")
                                        .map(NodeName::new)
                                        .filter(it -> it.equals(node) || !unreachable.contains(it.value()))
                                        .toList(),
                                thread)
                        .startDueTasks();
            }
        }
    }

    public List<Route> routes() {
        return Stream.concat(
                        first.assignments.routes.stream(),
                        new CourseFileResources(first.storage, erased::add, audit).routes().stream())
                .toList();
    }

    /// Records a new location for a home, as a failover does.
    void relocate(Owner owner) {
        moveCompletely(owner);
        origins = origins.with(owner, locations.entry(owner).orElseThrow());
    }

    void moveCompletely(Owner owner) {
        long version = locations.entry(owner).map(HomeLocations.Entry::version).orElse(1L);
        locations = locations.with(owner, new HomeLocations.Entry(new NodeName("n2"), version + 1));
    }

    /// Returns a request with which one of these routes succeeds, or empty for other routes.
    public Optional<TestRequest> sampleRequest(Route route) throws IOException {
        boolean isForAdmin = route.path().text().startsWith(CourseFileResources.LIST);
        if (!isForAdmin && !route.path().text().contains("/assignments")) return Optional.empty();
        String id = RandomBytes.hex(4);
        var definition = Assignment.Definition.of(id, "stats", "Stats", "Week 1", account("lea"), clock.instant());
        Assignment assignment = Assignment.of(definition, clock.instant(), new NodeName("n1"));
        files.put("lea/" + definition.handoutFolder().value() + "/sheet.R", "sheet");
        files.put("s1/" + definition.studentFolder().value() + "/sheet.R", "answer");
        files.put("lea/marks/comment", "good");
        if (route.id().equals("scheduleHandout"))
            first.store.schedule(assignment, clock.instant().plusSeconds(60));
        else first.store.change(assignment, (it, _) -> it);
        first.runDueTasks();
        if (isForAdmin) first.store.change(assignment, (it, _) -> it.delete());
        String path = route.path()
                .text()
                .replace("{id}", "stats")
                .replace("{assignment}", id)
                .replace("{user}", "s1")
                .replace(
                        "{collection}",
                        assignment.collectionsAt(clock.instant()).getFirst().id());
        TestRequest request = TestRequest.of(route.method(), path)
                .as("lea", isForAdmin ? "admin" : "staff")
                .with(ApiProtocol.CSRF_HEADER, "right-token");
        return Optional.of(
                switch (route.id()) {
                    case "handOut" -> request.json(Json.text(Map.of("name", "Week 1", "folder", "week1")));
                    case "correctHandout" -> request.json(Json.text(Map.of("folder", "week1")));
                    case "returnFeedback" -> request.json(Json.text(Map.of("folder", "marks")));
                    default -> request;
                });
    }

    static AccountId account(String user) {
        return AccountId.derived(new UserId(user), 0);
    }

    @Override
    public Optional<String> titleOf(String course) {
        return isDeleted ? Optional.empty() : Optional.of("../Stats");
    }

    @Override
    public List<CourseMember> members(String course) {
        if (isDeleted) return List.of();
        return roles.entrySet().stream()
                .map(it -> new CourseMember(account(it.getKey()), new UserId(it.getKey()), "=Name", it.getValue()))
                .toList();
    }

    @Override
    public boolean allows(Principal who, String course, CourseAction action) {
        return AccessPolicy.allowsInCourse(
                who, Optional.ofNullable(roles.get(who.user().value())), action);
    }
}
