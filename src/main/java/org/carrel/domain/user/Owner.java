package org.carrel.domain.user;

import java.util.List;
import java.util.Optional;
import org.carrel.domain.Require;

/// The owner of a session, home directory or process, or the sender of a request. An owner is stored and transmitted as
/// its `value`, and read back with `parse`. Owners other than users have reserved names that cannot be used to sign in.
public sealed interface Owner extends Comparable<Owner> permits UserId, Visitor, Owner.OfApp, Owner.Unnamed {
    /// Returns the owner's name, which has 1 to 64 characters and the same syntax as a `UserId`.
    String value();

    /// An app as the owner of resources that are not assigned to a user.
    /// @param app the app's ID, or the pool's ID for a cloud instance
    record OfApp(String app, Role role) implements Owner {
        public OfApp {
            Require.matching(UserId.SHAPE, role.prefix + app, "an owner name");
        }

        @Override
        public String value() {
            return role.prefix + app;
        }

        @Override
        public String toString() {
            return value();
        }
    }

    enum Role {
        /// Owns the replicas of a service.
        SERVICE("_service."),
        /// Owns the parent processes of forked sessions, the app's downloaded files, and unassigned cloud
        /// instances.
        ITSELF("_app."),
        /// Owns the persistent directory of an app with `storage`. This role owns no sessions.
        STORAGE("_data."),
        /// Owns warm sessions until users claim them.
        WARM("_warm."),
        /// Owns processes that serve several users.
        SHARED("_shared."),
        /// Sends the requests that carry the content key of a published item. This role owns nothing.
        CONTENT("_content.");

        private final String prefix;

        Role(String prefix) {
            this.prefix = prefix;
        }

        public Owner of(String app) {
            return new OfApp(app, this);
        }
    }

    /// An owner that represents many anonymous people.
    record Unnamed(String value) implements Owner {
        /// Represents anyone who is not signed in, for apps that allow anonymous access.
        public static final Unnamed ANYBODY = new Unnamed("_anybody");
        /// Represents all visitors in long-term records.
        public static final Unnamed VISITORS = new Unnamed("_visitors");

        @Override
        public String toString() {
            return value;
        }
    }

    static Owner parse(String name) {
        return parseReserved(name).or(() -> UserId.ofTyped(name)).orElseGet(() -> new UserId(name));
    }

    /// Parses a reserved owner name. Returns empty for an ordinary user name.
    static Optional<Owner> parseReserved(String name) {
        for (Unnamed unnamed : List.of(Unnamed.ANYBODY, Unnamed.VISITORS))
            if (name.equals(unnamed.value)) return Optional.of(unnamed);
        for (Role role : Role.values())
            if (name.startsWith(role.prefix)) return Optional.of(role.of(name.substring(role.prefix.length())));
        return name.startsWith(Visitor.PREFIX)
                ? Optional.of(new Visitor(name.substring(Visitor.PREFIX.length())))
                : Optional.empty();
    }

    @Override
    default int compareTo(Owner other) {
        return value().compareTo(other.value());
    }

    /// Returns whether Carrel replicates and checks this owner's home directory.
    default boolean hasPersistentHome() {
        return this instanceof UserId || is(Role.STORAGE);
    }

    default boolean is(Role role) {
        return this instanceof OfApp owned && owned.role() == role;
    }

    /// Returns the owner to record in the ledger. All visitors share one owner, because a visitor's identity is
    /// temporary and is not retained.
    default Owner ledgerOwner() {
        return this instanceof Visitor ? Unnamed.VISITORS : this;
    }
}
