package org.carrel.session.agent.steps;

import java.util.HashMap;
import java.util.Map;
import org.carrel.domain.app.App;
import org.carrel.domain.app.Hosting;
import org.carrel.launch.LaunchSpec;
import org.carrel.session.SessionExtras;
import org.carrel.session.SessionExtras.Pieces;
import org.carrel.session.kind.KindDriver.Site;

/// Adds the variables and labels that the app's own settings do not contain.
public record VariablesStep(SessionExtras extras, GpuVariables gpus) implements StartupStep {
    /// The name of the access token file in the session's directory.
    public static final String ACCESS_TOKEN = "access-token";

    private static final String ACCESS_TOKEN_VARIABLE = "CARREL_OIDC_ACCESS_TOKEN_FILE";

    @Override
    public Stage stage() {
        return Stage.VARIABLES;
    }

    @Override
    public LaunchSpec complete(Launch launch, Site site, LaunchSpec spec) {
        App app = launch.app();
        Pieces given = extras.of(launch.session(), app, site.prefix());
        LaunchSpec.Program program = spec.program();
        Map<String, String> all = new HashMap<>(given.environment());
        all.putAll(program.environment());
        app.storage()
                .flatMap(account -> launch.homes().map(it -> it.home(account)))
                .ifPresent(home -> all.put(Hosting.DATA_DIRECTORY, home.toString()));
        // Programs cache credentials in HOME, so the app's users must not share it.
        if (app.storage().isPresent()) all.putIfAbsent("HOME", site.baseDirectory() + "/tmp");
        if (given.accessToken() && launch.runsAsOwner()) {
            all.put(ACCESS_TOKEN_VARIABLE, site.baseDirectory() + "/" + ACCESS_TOKEN);
            // The file stays empty until a gateway sends a token.
            program = program.plusFiles(Map.of(ACCESS_TOKEN, ""));
        }
        gpus.addTo(all, spec.options().gpus(), app.runsInContainer());
        return spec.with(program.withEnvironment(all)).withLabels(given.labels());
    }
}
