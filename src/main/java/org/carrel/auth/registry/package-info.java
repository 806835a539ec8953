/// Users whom no file names, known on every node: who signed in by a provider, and who was added here.
/// Begin with `UserRegistry`. Providers call `Enrolments.enrol`; who administers users calls `UserService`.
package org.carrel.auth.registry;
