package org.carrel.session;

import java.util.Map;
import org.carrel.domain.app.App;
import org.carrel.domain.app.SecretValue;
import org.carrel.domain.session.Session;

/// Provides the secret environment variables that a user has stored for their own editors and jobs (ADR 124).
@FunctionalInterface
public interface PersonalSecrets {
    PersonalSecrets NONE = (_, _) -> Map.of();

    /// Returns the secrets for a new session that runs as its owner. The result is empty if the app may not have them.
    Map<String, SecretValue> of(Session session, App app);
}
