package org.carrel.domain.access;

/// The kind of credential that a request was authenticated with.
public enum Credential {
    /// The request has no valid credential.
    NONE,
    /// A browser's sign-in cookie. Any website can make the browser send it.
    COOKIE,
    /// A bearer token, or the signature of a publishing client.
    TOKEN,
    /// The user's password. Either the request contains it, or the user confirmed it on the requesting page a few
    /// minutes ago.
    PASSWORD,
    /// A connection to the node's local socket. This is trusted, because any system account that can open the
    /// socket could also change the node's files.
    LOCAL_SOCKET
}
