/// Tracks the users with whom an owner shares a session. Start with `Sharing`, which holds the state and decides
/// every change.
package org.carrel.domain.sharing;
