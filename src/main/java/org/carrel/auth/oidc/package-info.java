/// Signs users in with OpenID Connect Core 1.0. Start with `OidcProvider`. The library `oauth2-oidc-sdk` is in
/// `lib/oidc`, outside the class path, and `OidcProviders` loads it.
package org.carrel.auth.oidc;
