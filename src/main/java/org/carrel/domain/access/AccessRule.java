package org.carrel.domain.access;

/// The credential that a route requires. Every route declares one of these rules, and `AccessPolicy` applies it.
public enum AccessRule {
    /// Requires no credential. The route is public, or it checks a secret of its own such as an invitation code.
    ANYONE,
    /// Requires the scope `use` or `admin`.
    USE,
    /// Requires the scope `use`, `admin` or `publish`.
    USE_OR_PUBLISH,
    /// Requires the scope `admin`.
    ADMIN,
    /// Requires the user's password (docs/adr/0012).
    PASSWORD,
    /// Requires the user's password, or the local socket.
    PASSWORD_OR_SOCKET,
    /// Requires an administrator's password, or the local socket.
    ADMIN_PASSWORD,
    /// Requires the local socket, which only root and Carrel's user can open.
    LOCAL_SOCKET,
    /// Requires a token with the scope `publish`, the user's password, or the local socket.
    PUBLISH,
    /// Requires a token with the scope `publish`.
    PUBLISH_TOKEN,
    /// Requires a token with the scope `publish`, or a content key. `AccessPolicy.itemMayWrite` then checks the
    /// key's access to the individual pin.
    WRITE_PIN,
    /// Requires a content key, or a token with the scope `content`, `use` or `publish`. Cookies are rejected,
    /// because any web page could make a browser send them. `AccessPolicy.mayReadContent` or `itemMayRead` then
    /// checks access to the individual item.
    CONTENT,
    /// Requires the scope `use`.
    PAGE,
    /// Requires both the scopes `use` and `admin`.
    ADMIN_PAGE,
    /// Requires the scope `use` or a visitor's cookie. `AccessPolicy.admits` then checks access to the individual
    /// session.
    SESSION,
    /// Requires the scope `metrics` or `admin`, or a request from the same machine.
    METRICS,
    /// Requires the scope `nodes`.
    NODES,
    /// Requires the scope `nodes`, or a direct request from a network that the settings list for this API.
    NODES_OR_LISTED_NETWORK,
    /// Requires the scope `pool`. Cookies are rejected, because this API has no protection against cross-site
    /// requests.
    POOL
}
