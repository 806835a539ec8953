package org.carrel.domain.access;

/// What a route requires of its requester. Every route declares one of these rules, and `AccessPolicy` applies it.
public enum AccessRule {
    /// No credential. The route is public, or it checks a secret of its own such as an invitation code.
    ANYONE,
    /// The scope `use` or `admin`.
    USE,
    /// The scope `use`, `admin` or `publish`.
    USE_OR_PUBLISH,
    /// The scope `admin`.
    ADMIN,
    /// The user's password (docs/adr/0012).
    PASSWORD,
    /// An administrator's password, or the local socket.
    ADMIN_PASSWORD,
    /// A token with the scope `publish`, the user's password, or the local socket.
    PUBLISH,
    /// A token with the scope `publish`.
    PUBLISH_TOKEN,
    /// The scope `use`.
    PAGE,
    /// The scopes `use` and `admin`.
    ADMIN_PAGE,
    /// The scope `use`, or a visitor's cookie. `AccessPolicy.admits` then decides about the individual session.
    SESSION,
    /// The scope `metrics` or `admin`, or a request from the same machine.
    METRICS,
    /// The scope `nodes`.
    NODES,
    /// The scope `nodes`, or a direct request from a network that the settings list for this API.
    NODES_OR_LISTED_NETWORK,
    /// The scope `pool`, but not with a cookie: this API has no protection against cross-site requests.
    POOL
}
