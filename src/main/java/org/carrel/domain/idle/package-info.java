/// Decides when a session is idle and what happens to it then. Start with `IdleDecision`, which applies an app's
/// `IdlePolicy` and gives the reason for its result.
package org.carrel.domain.idle;
