/// The interfaces through which other packages identify users without depending on the rest of `auth`. Start with
/// `Identities`, which authenticates a request, and `Accounts`, which maps user names to account IDs.
package org.carrel.auth.identity;
