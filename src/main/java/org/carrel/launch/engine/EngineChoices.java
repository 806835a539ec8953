package org.carrel.launch.engine;

import java.util.Optional;
import org.carrel.domain.app.App;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.UserId;

/// An optional interface of an [Engine] that allows different users different resources.
public interface EngineChoices {
    /// Returns why the user may not run the app, or empty if the user may or if the answer is unknown. Carrel calls
    /// this method for many combinations of options, so it must answer from a cache after the first call.
    /// @param app the app, with one combination of options applied
    Optional<Message> refusal(UserId user, App app) throws InterruptedException;
}
