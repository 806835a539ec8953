package org.carrel.feature.setup;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import org.carrel.base.yaml.InvalidValueException;
import org.carrel.base.yaml.ValueParsers;
import org.carrel.cli.CommandEnvironment;
import org.carrel.cli.CommandException;
import org.carrel.cli.ExitCode;

/// Takes each answer from its flag, or else asks for it on the terminal. It remembers the answers as a command line,
/// with which the administrator can repeat a failed run.
final class Prompter {
    private static final int MAX_ATTEMPTS = 5;
    private static final int MAX_ANSWER_LENGTH = 1024;

    private final CommandEnvironment environment;
    private final StringBuilder commandLine = new StringBuilder("carrel setup");

    Prompter(CommandEnvironment environment) {
        this.environment = environment;
    }

    /// @param question an explanation, whose last line is the prompt
    /// @param suggestion the answer if the administrator only presses Enter; it is never used without a terminal
    /// @param parser throws an `IllegalArgumentException` whose message continues a sentence, as in "must be …"
    <T> T ask(String flag, Optional<String> given, String question, String suggestion, Function<String, T> parser)
            throws CommandException {
        return accept(flag, given.isPresent() ? given.get() : read(flag, question, suggestion, parser), parser);
    }

    /// Asks a question whose flag has no value. The suggestion is always "no".
    boolean askYesOrNo(String flags, Optional<Boolean> given, String question) throws CommandException {
        Function<String, Boolean> parser = text -> ValueParsers.oneOf(List.of("yes", "no", "y", "n"))
                .apply(text.toLowerCase(Locale.ROOT))
                .startsWith("y");
        return given.isPresent() ? given.get() : parser.apply(read(flags, question + " (yes, no)", "no", parser));
    }

    /// Asks for a password, which is neither shown nor remembered.
    String askSecret(String flag, String question) throws CommandException {
        requireTerminal(flag, question);
        return environment.promptSecret().apply(question + ": ").orElseThrow(() -> noAnswer(flag));
    }

    /// Asks an optional question. Without a terminal or a valid answer, the suggestion applies.
    <T> T offer(String question, String suggestion, Function<String, T> parser) {
        try {
            return parser.apply(read("", question, suggestion, parser));
        } catch (CommandException unanswered) {
            return parser.apply(suggestion);
        }
    }

    /// Validates and remembers the value of a flag.
    <T> T accept(String flag, String text, Function<String, T> parser) throws CommandException {
        try {
            T value = parse(text, parser);
            remember(flag + " " + (text.matches("[\\w.,:/@+-]+") ? text : "'" + text.replace("'", "'\\''") + "'"));
            return value;
        } catch (IllegalArgumentException invalid) {
            throw new CommandException(ExitCode.USAGE, flag + " " + invalid.getMessage());
        }
    }

    void remember(String arguments) {
        commandLine.append(' ').append(arguments);
    }

    String commandLine() {
        return commandLine.toString();
    }

    private String read(String flag, String question, String suggestion, Function<String, ?> parser)
            throws CommandException {
        requireTerminal(flag, question);
        int lastLine = question.lastIndexOf('\n') + 1;
        environment.out().print("\n" + question.substring(0, lastLine));
        String prompt = question.substring(lastLine) + (suggestion.isEmpty() ? "" : " [" + suggestion + "]") + ": ";
        for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
            Optional<String> answer =
                    environment.prompt().apply(prompt).map(line -> line.isBlank() ? suggestion : line.strip());
            if (answer.isEmpty()) break;
            try {
                parse(answer.get(), parser);
                return answer.get();
            } catch (IllegalArgumentException invalid) {
                environment.out().println("The answer " + invalid.getMessage());
            }
        }
        throw noAnswer(flag);
    }

    private void requireTerminal(String flag, String question) throws CommandException {
        if (!environment.terminal())
            throw new CommandException(
                    ExitCode.USAGE,
                    "There is no terminal, so you must answer this question with " + flag + ":\n" + question);
    }

    private static CommandException noAnswer(String flag) {
        return new CommandException(ExitCode.USAGE, "No valid answer was given for " + flag + ". Nothing was changed.");
    }

    private static <T> T parse(String text, Function<String, T> parser) {
        if (text.length() > MAX_ANSWER_LENGTH || text.chars().anyMatch(Character::isISOControl))
            throw new InvalidValueException("must have at most " + MAX_ANSWER_LENGTH + " printable characters", text);
        return parser.apply(text);
    }
}
