package org.carrel.domain.app;

import static org.carrel.domain.Require.require;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.carrel.domain.user.Principal;

/// Something that users choose when a session begins: its size, a version of R, a data set.
/// @param name    part of links, and of the variable that tells the app; 1 to 30 of `a-z 0-9 -`, first a letter
/// @param title   shown to users, 1 to 80 characters
/// @param options each once, 1 to `OPTIONS_MOST`; the first is everybody's, and counts where nobody chooses
public record Choice(String name, String title, List<Option> options) {
    public static final int OPTIONS_MOST = 100;
    private static final Pattern NAME = Pattern.compile("[a-z][a-z0-9-]{0,29}");
    private static final Pattern OPTION = Pattern.compile("[A-Za-z0-9][A-Za-z0-9_.-]{0,59}");
    /// parameters of links that mean something else
    private static final Set<String> OF_LINKS = Set.of("to", "on", "ticket");

    /// @param name     part of links, and what the app is told
    /// @param title    shown to users, 1 to 80 characters
    /// @param audience who may take it, of those who may use the app
    public record Option(String name, String title, Audience audience, AppChanges changes) {
        public Option {
            require(isOption(name), "invalid option name: " + name);
            require(
                    !title.isBlank() && title.length() <= 80,
                    "the title of option " + name + " must have 1 to 80 characters");
        }

        public boolean isFor(Principal who) {
            return isEverybodys() || audience.names(who);
        }

        boolean isEverybodys() {
            return audience.equals(Audience.EVERYBODY);
        }
    }

    public Choice {
        options = List.copyOf(options);
        require(isName(name), "invalid choice name: " + name);
        require(
                !title.isBlank() && title.length() <= 80,
                "the title of choice " + name + " must have 1 to 80 characters");
        require(
                !options.isEmpty() && options.size() <= OPTIONS_MOST,
                name + " must have 1 to " + OPTIONS_MOST + " options");
        require(
                options.stream().map(Option::name).distinct().count() == options.size(),
                name + " has two options with the same name");
        require(
                options.getFirst().isEverybodys(),
                "the first option of " + name + " is the default, so it must be available to all users");
    }

    public static boolean isName(String text) {
        return NAME.matcher(text).matches() && !OF_LINKS.contains(text);
    }

    public static boolean isOption(String text) {
        return OPTION.matcher(text).matches();
    }

    Optional<Option> option(String name) {
        return options.stream().filter(option -> option.name().equals(name)).findFirst();
    }

    /// By which the app learns what was chosen.
    String variable() {
        return "CARREL_CHOICE_" + name.toUpperCase(Locale.ROOT).replace('-', '_');
    }

    Choice changing(UnaryOperator<AppChanges> how) {
        return new Choice(
                name,
                title,
                options.stream()
                        .map(it -> new Option(it.name(), it.title(), it.audience(), how.apply(it.changes())))
                        .toList());
    }

    Choice of(Principal who) {
        return new Choice(
                name,
                title,
                options.stream().filter(option -> option.isFor(who)).toList());
    }
}
