package org.carrel.web.rest;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import org.carrel.web.api.ChoiceInfo;
import org.carrel.web.api.ChoiceInfo.OptionInfo;
import org.carrel.web.api.WaitInfo;
import org.carrel.domain.app.App;
import org.carrel.domain.app.Choice;
import org.carrel.domain.app.Selection;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.placement.ExpectedWait;
import org.carrel.domain.quota.Prices;
import org.carrel.domain.user.Principal;
import org.carrel.cluster.view.Outlook;
import org.jspecify.annotations.Nullable;

/// Folds what a user may choose of an app into what the REST interface shows.
public record ChoiceMapper(Prices prices) {
    /// How it would go with what is chosen; empty: nobody asks.
    interface Forecast extends Function<App, Optional<Outlook>> {}

    /// @param selection of the other choices, when it is about one
    List<ChoiceInfo> fold(App app, Principal who, Selection selection, Forecast forecast) {
        return app.choices().of(who).offered().stream()
                .map(choice -> new ChoiceInfo(
                        choice.name(),
                        choice.title(),
                        choice.options().stream()
                                .map(option -> fold(option, app.chosen(with(selection, choice, option)), forecast))
                                .toList()))
                .toList();
    }

    private static Selection with(Selection selection, Choice choice, Choice.Option option) {
        Map<String, String> options = new TreeMap<>(selection.options());
        options.put(choice.name(), option.name());
        return new Selection(options);
    }

    private OptionInfo fold(Choice.Option option, App chosen, Forecast forecast) {
        Resources demand = chosen.demand();
        Optional<Outlook> outlook = forecast.apply(chosen);
        return new OptionInfo(
                option.name(),
                option.title(),
                demand.cpuMillis() / 1000.0,
                demand.memoryBytes(),
                demand.gpus(),
                outlook.map(Outlook.Room.class::isInstance).orElse(null),
                outlook.map(ChoiceMapper::place).orElse(null),
                outlook.map(ChoiceMapper::expected).orElse(null),
                outlook.map(ChoiceMapper::obstacle).orElse(null),
                prices.equals(Prices.NONE) ? null : (Double) (prices.perHour(demand) / 1e6));
    }

    private static @Nullable Integer place(Outlook outlook) {
        return outlook instanceof Outlook.Line line ? (Integer) line.place() : null;
    }

    private static @Nullable WaitInfo expected(Outlook outlook) {
        Optional<ExpectedWait> expected = outlook instanceof Outlook.Line line ? line.expected() : Optional.empty();
        return expected.map(Problems::fold).orElse(null);
    }

    private static @Nullable String obstacle(Outlook outlook) {
        return outlook instanceof Outlook.Nowhere nowhere ? nowhere.why() : null;
    }
}
