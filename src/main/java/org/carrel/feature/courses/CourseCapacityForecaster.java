package org.carrel.feature.courses;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.carrel.cluster.view.View;
import org.carrel.domain.app.App;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.Selection;
import org.carrel.domain.machine.Guarantees;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.placement.HomeLocation;
import org.carrel.domain.placement.KnownNode;
import org.carrel.domain.placement.KnownNodes;
import org.carrel.domain.placement.PlacementRequest;
import org.carrel.domain.session.End;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.session.SessionState;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.Owner.Role;
import org.carrel.domain.user.Principal;
import org.carrel.domain.user.UserId;
import org.carrel.feature.courses.model.Course;
import org.carrel.feature.courses.model.Forecast;
import org.carrel.feature.courses.model.Forecast.Finding;
import org.carrel.feature.courses.model.Forecast.Kind;
import org.carrel.feature.courses.model.Meeting;
import org.carrel.feature.courses.model.TrialPlacement;
import org.carrel.feature.courses.model.TrialPlacement.Remaining;

/// Forecasts whether the cluster has enough capacity for a course's next meeting, and explains any shortfall. An
/// instance is short-lived, because it works on a snapshot of the nodes, users and courses.
public final class CourseCapacityForecaster {
    private static final int RESERVE_STEP = 5;

    private final Courses courses;
    private final List<Course> all;
    private final List<Principal> people;
    private final KnownNodes nodes;
    private final View view;
    private final Instant now;

    public CourseCapacityForecaster(Courses courses, View view) {
        this.courses = courses;
        this.all = courses.all();
        this.people = courses.people().get();
        this.nodes = courses.nodes().get();
        this.view = view;
        this.now = courses.time().instant();
    }

    /// Returns the forecast for the course's next meeting, or empty if all meetings are over.
    public Optional<Forecast> forecast(Course course) {
        return course.schedule().currentOrNext(now).map(meeting -> forecast(course, meeting));
    }

    private Forecast forecast(Course course, Meeting meeting) {
        List<Course> concurrent = concurrentCourses(course, meeting);
        List<Remaining> staying = remainingSessions(together(concurrent, course), meeting);
        Unplaced unplaced = simulate(course, concurrent, staying);
        CourseRules rules =
                new CourseRules(courses.catalog(), course, members(course), concurrent, this::canStartElsewhere);
        int places = Math.min(course.people() - unplaced.people(), rules.places());
        List<Finding> findings = new ArrayList<>(rules.findings());
        course.apps().stream()
                .filter(this::didLastStartFail)
                .flatMap(app -> courses.catalog().find(app).stream())
                .forEach(it -> findings.add(new Finding(Kind.FAILING, it.app().title(), 0)));
        if (unplaced.people() == 0) return new Forecast(meeting, places, Resources.NONE, Optional.empty(), findings);
        Optional<Integer> enough = Stream.iterate(
                        course.reserve() - RESERVE_STEP, it -> it >= Course.MIN_RESERVE, it -> it - RESERVE_STEP)
                .filter(percent ->
                        simulate(course.reserving(percent), concurrent, staying).people() == 0)
                .findFirst();
        findings.addAll(nodeFindings(unplaced));
        concurrent.forEach(other -> findings.add(new Finding(Kind.OVERLAP, other.title(), other.people())));
        int others = (int) staying.stream()
                .filter(it -> !it.sleeps() && it.session().owner() instanceof UserId)
                .count();
        if (others > 0) findings.add(new Finding(Kind.STAYING, "", others));
        Resources lacking = unplaced.sessions().stream().map(this::charge).reduce(Resources.NONE, Resources::plus);
        return new Forecast(meeting, places, lacking, enough, findings);
    }

    private boolean canStartElsewhere(AppId app) {
        return nodes.canStartElsewhere(
                app,
                name -> view.nodes().stream().anyMatch(local -> local.name().equals(name)));
    }

    /// Returns whether the app's newest session failed to start. Warm sessions count. Sessions that are still
    /// starting or stopping do not.
    private boolean didLastStartFail(AppId app) {
        return view.reachableSessions()
                .filter(it -> it.app().equals(app) && it.purpose().servesApp())
                .filter(it -> it.state() instanceof SessionState.Ready || it.state() instanceof SessionState.Ended)
                .max(Comparator.comparing(Session::since))
                .filter(it -> it.state() instanceof SessionState.Ended(End.Failed _, var _))
                .isPresent();
    }

    /// Returns the other courses that compete with this meeting for capacity. Only the busiest moment of the
    /// meeting counts, because back-to-back courses do not need capacity at the same time.
    private List<Course> concurrentCourses(Course course, Meeting meeting) {
        Map<Course, Meeting> others = new LinkedHashMap<>();
        for (Course other : all)
            if (!other.id().equals(course.id()))
                other.schedule()
                        .currentOrNext(meeting.from())
                        .filter(meeting::overlaps)
                        .ifPresent(it -> others.put(other, it));
        return others.values().stream()
                .map(started -> others.entrySet().stream()
                        .filter(it -> it.getValue().overlaps(started)
                                && !it.getValue().from().isAfter(started.from()))
                        .map(Map.Entry::getKey)
                        .toList())
                .max(Comparator.comparingInt(
                        crowd -> crowd.stream().mapToInt(Course::people).sum()))
                .orElse(List.of());
    }

    /// Returns the current sessions that may still run when the meeting begins. These are services, and sessions
    /// whose idle timeout cannot expire by then.
    ///
    /// Warm sessions are left out, because they can be evicted. The participants' sessions are left out, because
    /// the forecast adds a new session for each participant.
    private List<Remaining> remainingSessions(List<Course> together, Meeting meeting) {
        Stream<Session> others =
                view.reachableSessions().filter(it -> it.state().isLive() && !it.isUnclaimed());
        for (Course course : together) {
            Set<Owner> members = members(course).stream().map(Principal::user).collect(Collectors.toSet());
            others = others.filter(it -> !course.includesSession(it.key(), members)
                    && !(it.owner().is(Role.SHARED) && course.apps().contains(it.app())));
        }
        return others.filter(it -> !it.demand().equals(Resources.NONE) && mayLast(it, meeting.from()))
                .map(it -> new Remaining(it, guarantees(it), it.isAsleep()))
                .toList();
    }

    private Guarantees guarantees(Session session) {
        return courses.catalog()
                .find(session.app())
                .map(it -> it.app())
                .filter(app ->
                        app.choices().validationError(session.spec().chosen()).isEmpty())
                .map(app -> app.withSelection(session.spec().chosen()).guarantees())
                .orElse(Guarantees.ALL);
    }

    /// Returns the highest charge among the nodes that could run the session.
    private Resources charge(PlacementRequest request) {
        return nodes.bestPrepared(request).stream()
                .map(node -> request.chargeOn(node.load()))
                .max(Comparator.comparingLong(Resources::memoryBytes))
                .orElse(request.demand());
    }

    private boolean mayLast(Session session, Instant until) {
        if (session.owner().is(Role.ITSELF) || session.isAsleep()) return true;
        return courses.catalog()
                .find(session.app())
                .flatMap(entry -> courses.catalog()
                        .allowance(entry.app(), session.owner())
                        .idle()
                        .after())
                .filter(idle -> idle.compareTo(Duration.between(now, until)) < 0)
                .isEmpty();
    }

    private record Unplaced(int people, List<PlacementRequest> sessions) {}

    /// Simulates placing the course's sessions and returns those that do not fit. The concurrent courses get their
    /// capacity first. If two courses do not fit together, each course's forecast thus shows the shortage.
    private Unplaced simulate(Course course, List<Course> concurrent, List<Remaining> staying) {
        TrialPlacement trial = new TrialPlacement(nodes, staying, this::homeMayMove);
        List<Course> together = together(concurrent, course);
        for (Course other : concurrent) place(other, together, trial);
        return place(course, together, trial);
    }

    private Unplaced place(Course course, List<Course> together, TrialPlacement trial) {
        List<App> apps = courses.apps(course).stream()
                .map(app -> Course.applyReservation(app, together).withSelection(Selection.NONE))
                .toList();
        List<Owner> participants = participants(course, apps);
        List<PlacementRequest> lacking = new ArrayList<>();
        int placed = 0;
        for (int i = 0; i < course.people(); i++) {
            Owner person = participants.get(i);
            if (trial.place(sessions(apps, person, placed))) placed++;
            else lacking.addAll(sessions(apps, person, i));
        }
        // A home that can move is not the reason why its session has no place.
        lacking.replaceAll(it -> homeMayMove(it) ? it.with(HomeLocation.SHARED) : it);
        return new Unplaced(course.people() - placed, lacking);
    }

    /// Returns one user for each expected participant. The users whose homes can move come last, so that they leave
    /// the room on a home node to the users who can work nowhere else.
    private List<Owner> participants(Course course, List<App> apps) {
        List<Principal> members = members(course);
        List<Owner> first = new ArrayList<>();
        List<Owner> last = new ArrayList<>();
        for (int i = 0; i < course.people(); i++) {
            Owner person = i < members.size() ? members.get(i).user() : Owner.Unnamed.ANYBODY;
            if (sessions(apps, person, 0).stream().anyMatch(this::homeMayMove)) last.add(person);
            else first.add(person);
        }
        return Stream.concat(first.stream(), last.stream()).toList();
    }

    private boolean homeMayMove(PlacementRequest request) {
        return courses.homeMayMove().test(request, nodes);
    }

    /// Returns the new sessions that one participant needs. A free seat in a shared session needs no new session.
    /// @param before how many participants have already been placed
    private List<PlacementRequest> sessions(List<App> apps, Owner person, int before) {
        return apps.stream()
                .filter(app -> before % app.launching().seats() == 0)
                .map(app -> {
                    SessionKey key = new SessionKey(person, app.id(), SessionKey.DEFAULT_NAME);
                    return PlacementRequest.of(key, app).with(courses.homes().apply(key));
                })
                .toList();
    }

    private List<Finding> nodeFindings(Unplaced unplaced) {
        List<Finding> findings = new ArrayList<>();
        for (KnownNode node : nodes.members()) {
            if (!node.runsSessions() || unplaced.sessions().stream().noneMatch(it -> node.mayHaveEngine(it.engine())))
                continue;
            String name = node.name().value();
            int maxSessions = node.load().capacity().sessions();
            if (!node.isUp()) findings.add(new Finding(Kind.SILENT, name, 0));
            else if (node.draining()) findings.add(new Finding(Kind.DRAINED, name, 0));
            else if (unplaced.sessions().stream()
                    .anyMatch(it -> node.load().weightFor(it.chargeOn(node.load())) == maxSessions))
                findings.add(new Finding(Kind.NODE_LIMIT, name, maxSessions));
            Optional<NodeName> here = Optional.of(node.name());
            int bound = (int) unplaced.sessions().stream()
                    .filter(it -> it.home() instanceof HomeLocation.Local local
                            && local.node().equals(here))
                    .map(it -> it.key().owner())
                    .distinct()
                    .count();
            if (bound > 0 && nodes.members().size() > 1) findings.add(new Finding(Kind.HOMES, name, bound));
        }
        return findings;
    }

    private List<Principal> members(Course course) {
        return people.stream().filter(course::includes).toList();
    }

    private static List<Course> together(List<Course> concurrent, Course course) {
        return Stream.concat(concurrent.stream(), Stream.of(course)).toList();
    }
}
