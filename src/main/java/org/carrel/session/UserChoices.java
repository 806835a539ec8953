package org.carrel.session;

import java.util.Map;
import java.util.Optional;
import org.carrel.domain.app.App;
import org.carrel.domain.app.Choices;
import org.carrel.domain.app.OptionSet;
import org.carrel.domain.app.Selection;
import org.carrel.domain.text.InvalidInput;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.Principal;
import org.carrel.domain.user.UserId;

/// Decides which of an app's options a user may select. Both the option's `users` and `groups` and the app's engine
/// must allow an option.
public record UserChoices(EngineFilter engine) {
    /// Works like [AllowedOptions], but returns all candidates if no node answers. The engine checks each session
    /// anyway.
    public interface EngineFilter {
        OptionSet narrow(UserId user, App app, OptionSet candidates);
    }

    /// Returns the choices to offer. The first option of each choice is the user's default.
    public Choices availableTo(Principal principal, App app) {
        return narrow(principal, app, Selection.NONE);
    }

    /// Validates a selection. For an app on an engine, also fills the omitted choices with the first options that the
    /// engine allows together with the selected ones.
    /// @throws IllegalArgumentException if an option is not available; the message lists the valid options
    public Selection select(Principal principal, App app, Selection wanted) {
        Optional<Message> error = availableTo(principal, app).validationError(wanted);
        if (error.isPresent()) throw new InvalidInput(error.get());
        return app.runsOnEngine() ? narrow(principal, app, wanted).options().defaults() : wanted;
    }

    /// Works like `select` for the query parameters of a link.
    public Selection selectFrom(Principal principal, App app, Map<String, String> parameters) {
        return select(principal, app, availableTo(principal, app).selectionFrom(parameters));
    }

    private Choices narrow(Principal principal, App app, Selection fixed) {
        Choices permitted = app.choices().availableTo(principal);
        if (!app.runsOnEngine() || permitted.offered().isEmpty()) return permitted;
        OptionSet candidates = permitted.options().fixing(fixed);
        Choices remaining = permitted.limitedTo(candidates);
        boolean isComplete = fixed.options().size() == permitted.offered().size();
        return !isComplete && principal.user() instanceof UserId user
                ? remaining.limitedTo(engine.narrow(user, app, candidates))
                : remaining;
    }
}
