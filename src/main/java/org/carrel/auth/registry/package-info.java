/// Users whom no file names, known on every node: who signed in by a provider, and who was added here.
/// Begin with `UserRegister`. Providers call `Enrolments.enrol`; who administers users calls `UserDesk`.
package org.carrel.auth.registry;
