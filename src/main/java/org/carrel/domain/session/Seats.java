package org.carrel.domain.session;

import static org.carrel.domain.Require.require;

import java.util.Map;
import java.util.Optional;
import org.carrel.domain.app.AppId;
import org.carrel.domain.user.Owner.Role;

/// Several users in one workload (docs/adr/0040). Its session is a *shared* one: the app owns it, and its name says
/// what it has loaded and how many it seats. Each user has a session of their own, a *seat*: its workload listens
/// where the shared one does, and its handle names the shared session.
public final class Seats {
    /// the launcher that a seat's handle names
    public static final String LAUNCHER = "seat";

    private static final String SHARED = "shared";

    private Seats() {}

    /// @param loaded as in `LoadedKeys`
    /// @param seats  2 to 1000
    /// @param number 0 to 999, tells those apart that are alike
    public static SessionKey shared(AppId app, String loaded, int seats, int number) {
        require(
                seats >= 2 && seats <= 1000,
                "a shared session must have 2 to 1000 seats (one for each user), not " + seats);
        return new SessionKey(Role.SHARED.of(app.value()), app, LoadedKeys.name(loaded, seats) + "." + number);
    }

    /// Whether a user may be given a seat there who wants this loaded, and so many at most beside them.
    public static boolean suits(SessionKey key, String loaded, int seats) {
        return key.owner().is(Role.SHARED) && key.name().startsWith(LoadedKeys.name(loaded, seats) + ".");
    }

    /// How many it has, taken or not.
    public static int of(SessionKey shared) {
        require(shared.owner().is(Role.SHARED), "not a shared session: " + shared);
        return Integer.parseInt(shared.name().split("\\.")[1]);
    }

    /// @param at the workload of the shared session
    public static Workload seat(SessionId shared, Workload at) {
        return new Workload(new Handle(LAUNCHER, 1, Map.of(SHARED, shared.value())), at.endpoint(), at.pid());
    }

    /// In which shared session this is a seat; empty for all other workloads.
    public static Optional<SessionId> sharedBy(Workload workload) {
        Handle handle = workload.handle();
        return handle.launcher().equals(LAUNCHER)
                ? Optional.ofNullable(handle.fields().get(SHARED)).map(SessionId::new)
                : Optional.empty();
    }
}
