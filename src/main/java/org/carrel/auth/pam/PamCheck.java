package org.carrel.auth.pam;

import java.io.IOException;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;

/// One question, asked of the machine's name services and of PAM.
/// @param delay to be waited for before anybody hears the answer
record PamCheck(PamAnswer answer, Duration delay) {
    static PamCheck of(PamQuestion question, PamService service) {
        try {
            // phones begin with a capital
            String lower = question.name().toLowerCase(Locale.ROOT);
            Optional<LocalAccount> account = LocalAccount.named(question.name());
            if (account.isEmpty() && !lower.equals(question.name())) account = LocalAccount.named(lower);
            Optional<LocalAccount> systems = account.filter(it -> !it.isPersons());
            return systems.isPresent() ? refused(systems.get()) : asked(question, service, account, lower);
        } catch (IOException | RuntimeException | LinkageError failed) {
            return new PamCheck(
                    PamAnswer.unavailable(question.name(), String.valueOf(failed.getMessage())), Duration.ZERO);
        }
    }

    /// Else passwords of root could be guessed by way of Carrel.
    private static PamCheck refused(LocalAccount account) {
        String why = "the account " + account.name() + " has the UID " + Integer.toUnsignedString(account.uid())
                + ", which is outside the range for regular users";
        return new PamCheck(
                new PamAnswer(PamOutcome.OF_THE_SYSTEM, why, account.name(), Optional.of(account.groups())),
                Duration.ZERO);
    }

    /// @param otherwise the name of somebody without an account here: two spellings of it are one person
    private static PamCheck asked(
            PamQuestion question, PamService service, Optional<LocalAccount> account, String otherwise) {
        String name = account.map(LocalAccount::name).orElse(otherwise);
        LibPam.Said said = LibPam.ask(service, name, question.password());
        return new PamCheck(
                new PamAnswer(
                        PamOutcome.of(said.proven(), said.code()),
                        said.words(),
                        name,
                        account.map(LocalAccount::groups)),
                said.delay());
    }
}
