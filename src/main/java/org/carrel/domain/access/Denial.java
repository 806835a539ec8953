package org.carrel.domain.access;

import org.carrel.domain.user.Scope;

/// The reason why a requester does not meet an `AccessRule`. Each API reports a denial in its own format.
public sealed interface Denial {
    /// The request has no valid credential of a kind that the rule accepts.
    record Unauthenticated() implements Denial {}

    record MissingScope(Scope scope) implements Denial {}

    /// The requester must send or confirm a password. The rule is then applied again.
    record PasswordRequired() implements Denial {}
}
