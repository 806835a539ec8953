/// Describes a `Session` from its reservation to its end. Each `SessionKey` has at most one live session. Start with
/// `SessionState`, which lists the states and their transitions.
package org.carrel.domain.session;
