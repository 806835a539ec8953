/// Proves who sends a request: cookies, tokens, and the ways to sign in (`Authenticator`). Begin with
/// `RequestAuthenticator` for a request, with `SignInService` for a password; `Auth` opens everything together.
package org.carrel.auth;
