package org.carrel.domain.app;

import static org.carrel.domain.Require.require;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.Principal;

/// The settings that users can select when they start an app, such as the memory size, and the selected values.
/// @param offered at most `MAX_CHOICES` choices with distinct names
/// @param made the selected option of each choice. Empty until a selection is applied to the app
public record Choices(List<Choice> offered, Selection made) {
    public static final int MAX_CHOICES = 10;
    public static final Choices NONE = new Choices(List.of(), Selection.NONE);
    private static final int MAX_LISTED_NAMES = 10;

    public Choices {
        offered = List.copyOf(offered);
        require(offered.size() <= MAX_CHOICES, "an app can have at most " + MAX_CHOICES + " choices");
        require(
                offered.stream().map(Choice::name).distinct().count() == offered.size(),
                "an app cannot have two choices with the same name");
    }

    /// Returns a copy that contains only the options that the user may select.
    public Choices availableTo(Principal who) {
        return new Choices(
                offered.stream().map(choice -> choice.availableTo(who)).toList(), made);
    }

    public OptionSet options() {
        return new OptionSet(offered.stream().collect(Collectors.toMap(Choice::name, Choice::optionNames)));
    }

    /// Returns a copy with only the given options, in the given order. A choice that would have no option left
    /// keeps all its options. Call `availableTo` first, because the copy is for one user and has no audiences.
    public Choices limitedTo(OptionSet kept) {
        return new Choices(
                offered.stream()
                        .map(choice -> choice.limitedTo(kept.byChoice().getOrDefault(choice.name(), List.of())))
                        .toList(),
                made);
    }

    /// Returns an error message if the selection is invalid. The message lists the valid choices or options.
    public Optional<Message> validationError(Selection wanted) {
        for (Map.Entry<String, String> one : wanted.options().entrySet()) {
            Optional<Choice> choice = choice(one.getKey());
            if (choice.isEmpty())
                return Optional.of(
                        offered.isEmpty()
                                ? Message.of("choice.none-offered", "this app has no choice named {name}", one.getKey())
                                : Message.of(
                                        "choice.unknown",
                                        "this app has no choice named {name}; available choices: {names}",
                                        one.getKey(),
                                        names(offered.stream().map(Choice::name).toList())));
            List<String> options = choice.get().optionNames();
            if (!options.contains(one.getValue()))
                return Optional.of(Message.of(
                        "choice.invalid",
                        "{name} cannot be {option}; valid options: {names}",
                        one.getKey(),
                        one.getValue(),
                        names(options)));
        }
        return Optional.empty();
    }

    /// Returns the selected options that are offered and differ from the defaults.
    public Selection withoutDefaults(Selection chosen) {
        Map<String, String> options = new HashMap<>();
        for (Choice choice : offered)
            choice.options().stream()
                    .skip(1)
                    .map(Choice.Option::name)
                    .filter(option -> option.equals(chosen.options().get(choice.name())))
                    .forEach(option -> options.put(choice.name(), option));
        return new Selection(options);
    }

    /// Extracts a selection from a link's query parameters. Parameters that name no choice belong to the app and
    /// are ignored.
    /// @throws IllegalArgumentException if an option is not offered; the message lists the valid options
    public Selection selectionFrom(Map<String, String> parameters) {
        Map<String, String> options = new HashMap<>();
        for (Choice choice : offered)
            Optional.ofNullable(parameters.get(choice.name())).ifPresent(option -> options.put(choice.name(), option));
        Selection selection = new Selection(options);
        validationError(selection).ifPresent(problem -> require(false, problem));
        return selection;
    }

    Choices mapChanges(UnaryOperator<AppChanges> mapper) {
        return new Choices(
                offered.stream().map(choice -> choice.mapChanges(mapper)).toList(), made);
    }

    /// Returns the app with the selected options applied.
    App apply(App app, Selection wanted) {
        validationError(wanted).ifPresent(problem -> require(false, problem));
        App chosen = app;
        Map<String, String> made = new HashMap<>();
        Map<String, String> variables = new HashMap<>();
        for (Choice choice : offered) {
            Choice.Option option = Optional.ofNullable(wanted.options().get(choice.name()))
                    .flatMap(choice::option)
                    .orElse(choice.options().getFirst());
            chosen = option.changes().applyTo(chosen);
            made.put(choice.name(), option.name());
            variables.put(choice.variable(), option.name());
        }
        return chosen.with(variables)
                .withChoices(new Choices(offered, new Selection(made, wanted.fresh(), wanted.safe())));
    }

    private Optional<Choice> choice(String name) {
        return offered.stream().filter(choice -> choice.name().equals(name)).findFirst();
    }

    private static String names(List<String> all) {
        return all.stream().limit(MAX_LISTED_NAMES).collect(Collectors.joining(", "))
                + (all.size() > MAX_LISTED_NAMES ? " and others" : "");
    }
}
