package org.carrel.feature.courses.assignments;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.carrel.base.RandomBytes;
import org.carrel.base.audit.Audit;
import org.carrel.base.json.Json;
import org.carrel.cluster.store.ReplicatedStore;
import org.carrel.domain.access.AccessPolicy;
import org.carrel.domain.access.CourseAction;
import org.carrel.domain.access.CourseRole;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.Principal;
import org.carrel.domain.user.UserId;
import org.carrel.feature.courses.api.CourseMember;
import org.carrel.feature.courses.api.CourseRosters;
import org.carrel.support.MemoryDisk;
import org.carrel.support.Stores;
import org.carrel.support.TestClock;
import org.carrel.support.TestRequest;
import org.carrel.web.api.ApiProtocol;
import org.carrel.web.rest.Route;

/// The assignments of an in-memory gateway. In every course, `lea` is the lecturer and `s1` is a student.
public final class AssignmentFixture implements CourseRosters {
    final TestClock clock = new TestClock();
    final MemoryHomes files = new MemoryHomes();
    final Map<String, CourseRole> roles = new TreeMap<>(Map.of("lea", CourseRole.LECTURER, "s1", CourseRole.STUDENT));
    final Set<String> unreachable = new HashSet<>();
    final MemoryDisk disk = new MemoryDisk();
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
        final AssignmentResources resources;

        TestGateway(String name, MemoryDisk disk) {
            replicated = Stores.on(disk, clock);
            CourseRosters rosters = AssignmentFixture.this;
            try {
                store = new AssignmentStore(replicated, clock);
                resources = new AssignmentResources(
                        store,
                        rosters,
                        new Handouts(store, rosters, files, clock),
                        new WorkCollector(store, rosters, files, clock, audit),
                        new NodeName(name),
                        clock,
                        audit);
            } catch (IOException impossible) {
                throw new UncheckedIOException(impossible);
            }
        }

        void runDueJobs() {
            try (ExecutorService thread = Executors.newSingleThreadExecutor()) {
                new AssignmentScheduler(
                                resources.store(),
                                List.of(resources.handouts(), resources.collector()),
                                resources.node(),
                                node -> node.equals(resources.node()) || !unreachable.contains(node.value()),
                                thread)
                        .startDueJobs();
            }
        }
    }

    public List<Route> routes() {
        return first.resources.routes();
    }

    /// Returns a request with which one of these routes succeeds, or empty for other routes.
    public Optional<TestRequest> sampleRequest(Route route) throws IOException {
        if (!route.path().text().contains("/assignments")) return Optional.empty();
        String id = RandomBytes.hex(4);
        var definition = Assignment.Definition.of(id, "stats", "Stats", "Week 1", account("lea"), clock.instant());
        Assignment assignment = first.resources
                .store()
                .change(Assignment.of(definition, clock.instant(), new NodeName("n1")), (it, _) -> it);
        first.runDueJobs();
        String path = route.path()
                .text()
                .replace("{id}", "stats")
                .replace("{assignment}", id)
                .replace(
                        "{collection}",
                        assignment.collectionsAt(clock.instant()).getFirst().id());
        TestRequest request =
                TestRequest.of(route.method(), path).as("lea").with(ApiProtocol.CSRF_HEADER, "right-token");
        return Optional.of(
                route.id().equals("handOut")
                        ? request.json(Json.text(new AssignmentRequest("Week 1", "week1", null)))
                        : request);
    }

    static AccountId account(String user) {
        return AccountId.derived(new UserId(user), 0);
    }

    @Override
    public Optional<String> titleOf(String course) {
        return Optional.of("../Stats");
    }

    @Override
    public List<CourseMember> members(String course) {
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
