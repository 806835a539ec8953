package org.carrel.session;

import java.io.IOException;
import java.util.Map;
import org.carrel.domain.app.Published;
import org.carrel.domain.app.SecretValue;
import org.carrel.domain.session.Session;

/// Provides the private environment variables of a published app's new session.
@FunctionalInterface
public interface PublishedSecrets {
    PublishedSecrets OF_OWNERS = (_, app) -> app.secrets();

    /// May block for a few seconds.
    Map<String, SecretValue> of(Session session, Published app) throws IOException, InterruptedException;
}
