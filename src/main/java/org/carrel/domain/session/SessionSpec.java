package org.carrel.domain.session;

import java.util.List;
import java.util.Optional;
import org.carrel.domain.app.App;
import org.carrel.domain.app.Published;
import org.carrel.domain.app.Selection;
import org.carrel.domain.kind.KindId;
import org.carrel.domain.machine.Resources;

/// What a session runs. Later changes to the app have no effect on it.
/// @param kind the app's kind when the session started, or `Job.KIND`
/// @param demand the resources that are reserved for the session on its node
/// @param chosen the options with which the session was started
/// @param gpus the names of the GPUs that were assigned when the session started
/// @param publishedApp the GUID of the app, if a user published it. Another app can take over the app's address, but
///     never its GUID
/// @param release the release of the published app. COMPAT(c597d6f5): Empty if that version of Carrel started the
///     session
public record SessionSpec(
        Purpose purpose,
        KindId kind,
        Resources demand,
        Selection chosen,
        List<String> gpus,
        Optional<String> publishedApp,
        Optional<String> release) {
    public SessionSpec {
        gpus = List.copyOf(gpus);
    }

    /// @param app the app with the selected options applied
    public static SessionSpec of(Purpose purpose, App app) {
        KindId kind = switch (purpose) {
            case Job _ -> Job.KIND;
            case Purpose.Interactive _,
                    Purpose.Early _,
                    Purpose.Warm _,
                    Purpose.Shared _,
                    Purpose.ForkParent _,
                    Purpose.Replica _,
                    Purpose.ApiProcess _ -> app.kind();
        };
        return of(
                        purpose,
                        kind,
                        app.demand(),
                        new Selection(app.choices().made().options()))
                .withPublishedApp(app);
    }

    static SessionSpec of(Purpose purpose, KindId kind, Resources demand, Selection chosen) {
        return new SessionSpec(purpose, kind, demand, chosen, List.of(), Optional.empty(), Optional.empty());
    }

    public SessionSpec withPurpose(Purpose other) {
        return new SessionSpec(other, kind, demand, chosen, gpus, publishedApp, release);
    }

    public SessionSpec withDemand(Resources other) {
        return new SessionSpec(purpose, kind, other, chosen, gpus, publishedApp, release);
    }

    public SessionSpec withGpus(List<String> others) {
        return new SessionSpec(purpose, kind, demand, chosen, others, publishedApp, release);
    }

    SessionSpec withPublishedApp(App app) {
        Optional<Published> published = app.launching().published();
        return new SessionSpec(
                purpose, kind, demand, chosen, gpus, published.map(Published::guid), published.map(Published::release));
    }
}
