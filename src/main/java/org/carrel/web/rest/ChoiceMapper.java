package org.carrel.web.rest;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import org.carrel.api.ChoiceInfo;
import org.carrel.api.ChoiceInfo.OptionInfo;
import org.carrel.api.WaitInfo;
import org.carrel.cluster.view.StartOutlook;
import org.carrel.domain.app.App;
import org.carrel.domain.app.Choice;
import org.carrel.domain.app.Choices;
import org.carrel.domain.app.Selection;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.placement.ExpectedWait;
import org.carrel.domain.quota.Prices;
import org.jspecify.annotations.Nullable;

/// Converts the choices that an app offers to a user into their REST representation.
public record ChoiceMapper(Prices prices) {
    /// Predicts whether the app could start with the selected options. The result is empty if no prediction is
    /// needed.
    interface Forecast extends Function<App, Optional<StartOutlook>> {}

    /// Describes each option of each choice that the user has for the app.
    /// @param selection the options that are selected so far. Each option is evaluated together with the selected
    ///     options of the other choices
    List<ChoiceInfo> toInfo(App app, Choices available, Selection selection, Forecast forecast) {
        return available.offered().stream()
                .map(choice -> new ChoiceInfo(
                        choice.name(),
                        choice.title(),
                        choice.options().stream()
                                .map(option -> toInfo(
                                        option, app.withSelection(withOption(selection, choice, option)), forecast))
                                .toList()))
                .toList();
    }

    private static Selection withOption(Selection selection, Choice choice, Choice.Option option) {
        Map<String, String> options = new TreeMap<>(selection.options());
        options.put(choice.name(), option.name());
        return new Selection(options);
    }

    private OptionInfo toInfo(Choice.Option option, App chosen, Forecast forecast) {
        Resources demand = chosen.demand();
        Optional<StartOutlook> outlook = forecast.apply(chosen);
        return new OptionInfo(
                option.name(),
                option.title(),
                demand.cpuMillis() / 1000.0,
                demand.memoryBytes(),
                demand.gpus(),
                outlook.map(StartOutlook.Available.class::isInstance).orElse(null),
                outlook.map(ChoiceMapper::queuePosition).orElse(null),
                outlook.map(ChoiceMapper::expectedWait).orElse(null),
                outlook.map(ChoiceMapper::problem).orElse(null),
                prices.equals(Prices.NONE) ? null : (Double) (prices.perHour(demand) / 1e6));
    }

    private static @Nullable Integer queuePosition(StartOutlook outlook) {
        return outlook instanceof StartOutlook.Queued line ? (Integer) line.position() : null;
    }

    private static @Nullable WaitInfo expectedWait(StartOutlook outlook) {
        Optional<ExpectedWait> expected =
                outlook instanceof StartOutlook.Queued line ? line.expected() : Optional.empty();
        return expected.map(ProblemResponses::toInfo).orElse(null);
    }

    private static @Nullable String problem(StartOutlook outlook) {
        return outlook instanceof StartOutlook.Nowhere nowhere ? nowhere.reason() : null;
    }
}
