package org.carrel.domain.session;

import static org.carrel.domain.Require.require;

import java.util.Map;
import java.util.Optional;
import org.carrel.domain.app.AppId;
import org.carrel.domain.user.Owner.Role;

/// Builds the session keys and handles that let several users share one process (docs/adr/0040).
///
/// The process belongs to a *shared session*, which the app owns. The shared session's name encodes the app version and
/// the number of seats.
///
/// Each user has a separate session, called a *seat*. A seat uses the shared session's endpoint. The seat's handle
/// contains the shared session's ID.
public final class Seats {
    /// The launcher name in a seat's handle.
    public static final String LAUNCHER = "seat";

    private static final String SHARED = "shared";

    private Seats() {}

    /// Returns the key of a shared session.
    /// @param loaded the digest of the app version that the session runs; see `PreloadedSessionKeys`
    /// @param seats the number of seats, 2 to 1000
    /// @param number distinguishes otherwise identical sessions, 0 to 999
    public static SessionKey sharedKey(AppId app, String loaded, int seats, int number) {
        require(
                seats >= 2 && seats <= 1000,
                "a shared session must have 2 to 1000 seats (one for each user), not " + seats);
        return new SessionKey(
                Role.SHARED.of(app.value()), app, PreloadedSessionKeys.name(loaded, seats) + "." + number);
    }

    /// Returns whether the key belongs to a shared session with the given app version and number of seats.
    /// @param loaded the digest of the app version
    public static boolean matches(SessionKey key, String loaded, int seats) {
        return key.owner().is(Role.SHARED) && key.name().startsWith(PreloadedSessionKeys.name(loaded, seats) + ".");
    }

    /// Returns the total number of seats in a shared session, occupied or not.
    public static int seatCount(SessionKey shared) {
        require(shared.owner().is(Role.SHARED), "not a shared session: " + shared);
        return Integer.parseInt(shared.name().split("\\.")[1]);
    }

    /// @param sharedWorkload the workload of the shared session
    public static Workload seat(SessionId shared, Workload sharedWorkload) {
        return new Workload(
                new Handle(LAUNCHER, 1, Map.of(SHARED, shared.value())),
                sharedWorkload.endpoint(),
                sharedWorkload.pid());
    }

    /// Returns the shared session that contains this seat, or empty if the workload is not a seat.
    public static Optional<SessionId> sharedSessionOf(Workload workload) {
        Handle handle = workload.handle();
        return handle.launcher().equals(LAUNCHER)
                ? Optional.ofNullable(handle.fields().get(SHARED)).map(SessionId::new)
                : Optional.empty();
    }
}
