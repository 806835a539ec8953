package org.carrel.feature.secrets;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.carrel.domain.app.SecretValue;
import org.carrel.launch.LaunchSpec;
import org.carrel.launch.PrivateEnvironment;
import org.carrel.session.agent.steps.Launch;
import org.carrel.session.agent.steps.StartupStep;
import org.carrel.session.kind.KindDriver.Site;

/// Gives a session that runs as its owner the secrets that the owner has stored (ADR 124).
record SecretsStep(SecretStore store) implements StartupStep {
    @Override
    public Stage stage() {
        return Stage.SECRETS;
    }

    @Override
    public LaunchSpec complete(Launch launch, Site site, LaunchSpec spec) throws IOException {
        if (!launch.runsAsOwner()) return spec;
        Map<String, SecretValue> secrets = store.of(launch.session(), launch.app());
        if (secrets.isEmpty()) return spec;
        launch.secrets().recordSecrets(spec.id());
        return PrivateEnvironment.add(spec, secrets, Path.of(site.baseDirectory()));
    }
}
