/// The replicated registry of users whom an administrator added or who signed in through an identity provider. Start
/// with `UserRegistry`. Providers add users through `Enrolments`, and administrators manage users through
/// `UserService`.
package org.carrel.auth.registry;
