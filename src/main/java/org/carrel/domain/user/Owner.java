package org.carrel.domain.user;

import java.util.List;
import java.util.Optional;
import org.carrel.domain.Require;

/// Whose a session, a home or a process is, and who asks for something. Wherever that is kept or sent, `value` stands
/// there, and `parse` reads it. All but persons have names that no person can sign in with.
public sealed interface Owner extends Comparable<Owner> permits UserId, Visitor, Owner.OfApp, Owner.Unnamed {
    /// 1 to 64 characters, as in a `UserId`
    String value();

    /// The app owns what is no user's, or not yet.
    /// @param app of a rented machine the pool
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
        /// copies of a service
        SERVICE("_service."),
        /// the parents that sessions are forked from, files fetched for the app, machines that nobody has
        ITSELF("_app."),
        /// the lasting directory of an app with `storage`; owns no sessions
        STORAGE("_data."),
        /// warm sessions, until users claim them
        WARM("_warm."),
        /// sessions that several users sit in
        SHARED("_shared.");

        private final String prefix;

        Role(String prefix) {
            this.prefix = prefix;
        }

        public Owner of(String app) {
            return new OfApp(app, this);
        }
    }

    /// Many people under one name.
    record Unnamed(String value) implements Owner {
        /// whoever isn't signed in, where an app lets such people in
        public static final Unnamed ANYBODY = new Unnamed("_anybody");
        /// all visitors together, in what is kept for long
        public static final Unnamed VISITORS = new Unnamed("_visitors");

        @Override
        public String toString() {
            return value;
        }
    }

    static Owner parse(String name) {
        return withoutAccount(name).or(() -> UserId.ofTyped(name)).orElseGet(() -> new UserId(name));
    }

    /// @return empty for the name of a person
    static Optional<Owner> withoutAccount(String name) {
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

    /// Whether this owner's home is replicated and checked.
    default boolean hasLastingHome() {
        return this instanceof UserId || is(Role.STORAGE);
    }

    default boolean is(Role role) {
        return this instanceof OfApp owned && owned.role() == role;
    }

    /// Under which name the ledger keeps them: a visitor never comes again, and leaves nothing behind.
    default Owner remembered() {
        return this instanceof Visitor ? Unnamed.VISITORS : this;
    }
}
