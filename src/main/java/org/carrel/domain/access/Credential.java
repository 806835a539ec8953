package org.carrel.domain.access;

/// The kind of credential that a request was authenticated with.
public enum Credential {
    /// The request has no valid credential.
    NONE,
    /// A browser's sign-in cookie. Any website can make the browser send it.
    COOKIE,
    /// A bearer token, or the signature of a publishing client.
    TOKEN,
    /// A password that was sent with this request, or confirmed a few minutes ago on the page that sent it.
    PASSWORD,
    /// The node's local socket. Any account that can open the socket could also change the node's files.
    LOCAL_SOCKET
}
