package org.carrel.tools.simulator;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.domain.app.App;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.Audience;
import org.carrel.domain.idle.IdlePolicy;
import org.carrel.domain.kind.KindId;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.user.UserId;

/// The apps of the simulated cluster. App 0 is small and keeps files. App 1 needs twice the memory and keeps no files.
final class SimulatedApps {
    private static final List<App> ALL = List.of(app("small", 1), app("large", 2));

    private SimulatedApps() {}

    static App of(int number) {
        return ALL.get(number);
    }

    static App of(AppId id) {
        return ALL.stream().filter(app -> app.id().equals(id)).findFirst().orElseThrow();
    }

    static boolean keepsFiles(AppId app) {
        return app.equals(ALL.getFirst().id());
    }

    static SessionKey key(int user, int app) {
        return new SessionKey(new UserId("u" + user), of(app).id(), SessionKey.DEFAULT_NAME);
    }

    private static App app(String id, int gib) {
        return new App(
                new AppId(id),
                new KindId("web"),
                id,
                "",
                Optional.empty(),
                List.of("true"),
                Map.of(),
                new Resources(500, gib * SimulatedHost.GIB),
                Audience.EVERYBODY,
                IdlePolicy.DEFAULT,
                Duration.ofSeconds(20));
    }
}
