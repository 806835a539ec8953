package org.carrel.launch.engine;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.carrel.cluster.AllowedOptions;
import org.carrel.config.catalog.AppCatalog;
import org.carrel.domain.app.App;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.Choice;
import org.carrel.domain.app.Choices;
import org.carrel.domain.app.OptionSet;
import org.carrel.domain.app.Selection;
import org.carrel.domain.user.UserId;

/// Finds the options that this node's engine allows a user, by trying their combinations in order.
public record OptionSearch(AppCatalog catalog, Optional<EngineChoices> engine) implements AllowedOptions {
    /// If an app has more combinations, the search only looks for the user's defaults, and hides no option.
    static final int MAX_COMBINATIONS = 4096;

    @Override
    public OptionSet narrow(UserId user, AppId id, OptionSet candidates) throws InterruptedException {
        Optional<App> app = catalog.definition(id).filter(App::runsOnEngine);
        if (app.isEmpty() || engine.isEmpty()) return candidates;
        List<Choice> choices = app.get().choices().offered().stream()
                .filter(choice -> choice.options().stream()
                        .anyMatch(option -> option.changes().concernsEngine()))
                .toList();
        List<Choice> searched =
                new Choices(choices, Selection.NONE).limitedTo(candidates).offered();
        double total =
                searched.stream().mapToDouble(choice -> choice.options().size()).reduce(1, (a, b) -> a * b);
        List<Selection> allowed = new ArrayList<>();
        for (int number = 0; number < Math.min(total, MAX_COMBINATIONS); number++) {
            Selection selection = combination(searched, number);
            if (engine.get().refusal(user, app.get().withSelection(selection)).isEmpty()) allowed.add(selection);
        }
        if (allowed.isEmpty()) return candidates;
        Map<String, List<String>> result = new HashMap<>(candidates.byChoice());
        for (Choice choice : searched)
            result.replace(choice.name(), options(choice, allowed, total <= MAX_COMBINATIONS));
        return new OptionSet(result);
    }

    /// Combinations are numbered like the readings of an odometer, so the last choice changes fastest.
    private static Selection combination(List<Choice> choices, int number) {
        Map<String, String> options = new HashMap<>();
        int rest = number;
        for (Choice choice : choices.reversed()) {
            options.put(
                    choice.name(),
                    choice.options().get(rest % choice.options().size()).name());
            rest /= choice.options().size();
        }
        return new Selection(options);
    }

    private static List<String> options(Choice choice, List<Selection> allowed, boolean isExhaustive) {
        List<String> found = allowed.stream()
                .map(it -> Objects.requireNonNull(it.options().get(choice.name())))
                .distinct()
                .toList();
        Stream<String> offered = choice.optionNames().stream().filter(name -> !isExhaustive || found.contains(name));
        return Stream.concat(Stream.of(found.getFirst()), offered).distinct().toList();
    }
}
