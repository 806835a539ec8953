package org.carrel.domain.quota;

/// The quota server's response to a `QuotaCall`.
public sealed interface QuotaAnswer {
    /// The session may start, and counts toward the limits from now on.
    record Permitted() implements QuotaAnswer {}

    /// A limit has been reached.
    /// @param used the number of running or permitted sessions that count toward the limit
    /// @param ending whether one of those sessions is stopping
    /// @param waitersAhead the number of requests that have waited longer for the same limit
    record LimitReached(Limit limit, int used, boolean ending, int waitersAhead) implements QuotaAnswer {}

    /// The quota server has reached its limit on outstanding permits.
    record Overloaded() implements QuotaAnswer {}

    record Acknowledged() implements QuotaAnswer {}
}
