package org.carrel.session.agent.steps;

import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.carrel.session.Authors;
import org.carrel.session.SessionExtras;
import org.carrel.session.agent.state.AgentContext;

/// What the server and its features add to every launch.
public record LaunchExtensions(SessionExtras extras, Authors authors, List<StartupStep> steps) {
    public static final LaunchExtensions NONE = new LaunchExtensions(SessionExtras.NONE, Authors.NONE, List.of());

    /// Returns the agent's own steps and the contributed ones, in the order in which they run.
    public List<StartupStep> allSteps(AgentContext agentContext, SlowFileWaiter files) {
        Stream<StartupStep> own = Stream.of(
                new HomeStep(files),
                new PackagesStep(),
                new EditorStep(authors),
                new VariablesStep(
                        extras, new GpuVariables(agentContext.settings().rules().gpus())),
                new LimitsStep(agentContext));
        return Stream.concat(own, steps.stream())
                .sorted(Comparator.comparing(StartupStep::stage))
                .toList();
    }
}
