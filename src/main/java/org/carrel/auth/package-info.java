/// Authenticates requests by cookie or token, and signs users in. Start with `RequestAuthenticator` for a request, or
/// with `SignInService` for a password, which an `Authenticator` checks. `Auth` creates these components.
package org.carrel.auth;
