package org.carrel.feature.publishing.keys;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.carrel.domain.app.Published;
import org.carrel.domain.app.SecretValue;
import org.carrel.launch.LaunchException;
import org.carrel.launch.LaunchSpec;
import org.carrel.launch.PrivateEnvironment;
import org.carrel.session.agent.steps.Launch;
import org.carrel.session.agent.steps.StartupStep;
import org.carrel.session.kind.KindDriver.Site;

/// Gives the session of a published app its private variables and its content key.
public record PublishedVariablesStep(ContentEnvironment environment) implements StartupStep {
    @Override
    public Stage stage() {
        return Stage.SECRETS;
    }

    @Override
    public LaunchSpec complete(Launch launch, Site site, LaunchSpec spec) throws LaunchException, InterruptedException {
        Optional<Published> published = launch.app().launching().published();
        if (published.isEmpty()) return spec;
        try {
            Map<String, SecretValue> secrets = environment.of(launch.session(), published.get());
            return PrivateEnvironment.wrap(spec, Published.withDefaults(secrets), Path.of(site.baseDirectory()));
        } catch (IOException failed) {
            throw new LaunchException(String.valueOf(failed.getMessage()), failed);
        }
    }
}
