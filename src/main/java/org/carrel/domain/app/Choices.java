package org.carrel.domain.app;

import static org.carrel.domain.Require.require;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.carrel.domain.user.Principal;

/// What users may choose of an app, and what was chosen.
/// @param offered each once, at most `MOST`
/// @param made    of an app that a session begins with: an option of each; else none
public record Choices(List<Choice> offered, Selection made) {
    public static final int MOST = 10;
    public static final Choices NONE = new Choices(List.of(), Selection.NONE);
    private static final int NAMED_MOST = 10;

    public Choices {
        offered = List.copyOf(offered);
        require(offered.size() <= MOST, "an app can have at most " + MOST + " choices");
        require(
                offered.stream().map(Choice::name).distinct().count() == offered.size(),
                "an app cannot have two choices with the same name");
    }

    /// With those options alone that this one may take.
    public Choices of(Principal who) {
        return new Choices(offered.stream().map(choice -> choice.of(who)).toList(), made);
    }

    /// @return why this can't be chosen, as a sentence with what can; empty when it can
    public Optional<String> objection(Selection wanted) {
        for (Map.Entry<String, String> one : wanted.options().entrySet()) {
            Optional<Choice> choice = choice(one.getKey());
            if (choice.isEmpty())
                return Optional.of("this app has no choice named " + one.getKey()
                        + (offered.isEmpty()
                                ? ""
                                : "; available choices: "
                                        + names(offered.stream()
                                                .map(Choice::name)
                                                .toList())));
            List<String> options =
                    choice.get().options().stream().map(Choice.Option::name).toList();
            if (!options.contains(one.getValue()))
                return Optional.of(
                        one.getKey() + " cannot be " + one.getValue() + "; valid options: " + names(options));
        }
        return Optional.empty();
    }

    /// What of this is offered and isn't what counts where nobody chooses.
    public Selection unusual(Selection chosen) {
        Map<String, String> options = new HashMap<>();
        for (Choice choice : offered)
            choice.options().stream()
                    .skip(1)
                    .map(Choice.Option::name)
                    .filter(option -> option.equals(chosen.options().get(choice.name())))
                    .forEach(option -> options.put(choice.name(), option));
        return new Selection(options);
    }

    /// What a link's parameters name of these; all others are the app's own.
    /// @throws IllegalArgumentException when that isn't offered, with what is
    public Selection named(Map<String, String> parameters) {
        Map<String, String> options = new HashMap<>();
        for (Choice choice : offered)
            Optional.ofNullable(parameters.get(choice.name())).ifPresent(option -> options.put(choice.name(), option));
        Selection selection = new Selection(options);
        objection(selection).ifPresent(no -> require(false, no));
        return selection;
    }

    Choices changing(UnaryOperator<AppChanges> how) {
        return new Choices(offered.stream().map(choice -> choice.changing(how)).toList(), made);
    }

    /// The app as a session begins with it.
    App applied(App app, Selection wanted) {
        objection(wanted).ifPresent(no -> require(false, no));
        App chosen = app;
        Map<String, String> made = new HashMap<>();
        Map<String, String> variables = new HashMap<>();
        for (Choice choice : offered) {
            Choice.Option option = Optional.ofNullable(wanted.options().get(choice.name()))
                    .flatMap(choice::option)
                    .orElse(choice.options().getFirst());
            chosen = option.changes().of(chosen);
            made.put(choice.name(), option.name());
            variables.put(choice.variable(), option.name());
        }
        return chosen.with(variables).offering(new Choices(offered, new Selection(made)));
    }

    private Optional<Choice> choice(String name) {
        return offered.stream().filter(choice -> choice.name().equals(name)).findFirst();
    }

    private static String names(List<String> all) {
        return all.stream().limit(NAMED_MOST).collect(Collectors.joining(", "))
                + (all.size() > NAMED_MOST ? " and others" : "");
    }
}
