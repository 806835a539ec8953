package org.carrel.feature.secrets;

import java.io.IOException;
import java.time.Duration;
import org.carrel.base.Loop;
import org.carrel.server.Feature;
import org.carrel.server.NodeContext;
import org.carrel.session.agent.steps.StartupStep;

/// Lets users store passwords and keys, which their own editors and jobs receive as environment variables.
public final class SecretsFeature implements Feature {
    private static final Duration PURGE_INTERVAL = Duration.ofSeconds(5);

    @Override
    public Startup open(NodeContext node) throws IOException {
        SecretStore store =
                new SecretStore(node.store.map(UserSecrets.TYPE), node.users.registry, node.apps.kinds.traits());
        node.extensions.provide(StartupStep.class, new SecretsStep(store));
        return running -> {
            store.onChange(node.closer.add(Loop.onDemand("secret-purge", PURGE_INTERVAL, store::purge))::request);
            running.web().addRoutes(new SecretResources(store, node.apps.catalog(), node.audit).routes());
        };
    }
}
