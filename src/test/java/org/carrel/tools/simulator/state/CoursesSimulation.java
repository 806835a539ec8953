package org.carrel.tools.simulator.state;

import static org.carrel.tools.simulator.state.StateInvariantViolation.Invariant.NOTHING_LOST;
import static org.carrel.tools.simulator.state.StateInvariantViolation.require;
import static org.carrel.tools.simulator.state.StateInvariantViolation.requireRight;

import java.io.IOException;
import java.time.Duration;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.carrel.domain.app.AppId;
import org.carrel.feature.courses.model.Course;
import org.carrel.feature.courses.model.Schedule;
import org.carrel.tools.simulator.state.StateReferenceModel.Carrier;

/// Simulates administrators who schedule, change and delete courses. Concurrent changes to different fields must both
/// survive.
final class CoursesSimulation implements SimulatedFeature {
    private static final Schedule SCHEDULE =
            new Schedule(ZonedDateTime.parse("2030-01-07T09:00+01:00[Europe/Paris]"), Duration.ofHours(2), 10);

    private final StateSimulationCluster cluster;
    private final StateReferenceModel model;
    private final List<String> ids = new ArrayList<>();

    CoursesSimulation(StateSimulationCluster cluster) {
        this.cluster = cluster;
        this.model = cluster.model;
    }

    @Override
    public void act(StateSimulationNode node) throws IOException, InterruptedException {
        Optional<Course> chosen = cluster.any(node.courses.all());
        if (chosen.isPresent() && cluster.oneIn(5)) {
            String id = chosen.get().id();
            cluster.log(node, "deletes " + id);
            node.courses.delete(chosen.get());
            model.add(node, new Carrier("courses", id), id + " deleted", "");
            return;
        }
        String value = "value-" + cluster.nextNumber();
        String id = chosen.map(Course::id).orElse("course-" + cluster.nextNumber());
        boolean keepsTitle = cluster.oneIn(2);
        String title = chosen.filter(_ -> keepsTitle).map(Course::title).orElse(value);
        String group = chosen.filter(_ -> !keepsTitle)
                .map(it -> it.groups().getFirst())
                .orElse(value);
        cluster.log(node, "sets title=" + title + " group=" + group + " for " + id);
        node.courses.put(new Course(id, title, List.of(group), List.of(new AppId("r")), 20, SCHEDULE, false, 100));
        if (chosen.isEmpty()) ids.add(id);
        if (title.equals(value)) model.add(node, new Carrier("courses", id), id + " title", value);
        if (group.equals(value)) model.add(node, new Carrier("courses", id), id + " group", value);
    }

    @Override
    public void check(StateSimulationNode node) {
        List<Course> courses = node.courses.all();
        for (String id : ids)
            requireRight(
                    courses.stream().anyMatch(course -> course.id().equals(id)),
                    model.happened(node, id + " title") && !model.happened(node, id + " deleted"),
                    node,
                    id);
        for (Course course : courses)
            require(
                    model.latest(node, course.id() + " title").contains(course.title())
                            && model.latest(node, course.id() + " group")
                                    .contains(course.groups().getFirst()),
                    NOTHING_LOST,
                    () -> node + " has an outdated " + course);
    }
}
