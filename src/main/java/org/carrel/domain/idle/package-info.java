/// Decides when a session is idle and what happens to it then. Start with `IdleDecision`, which applies an app's
/// `IdlePolicy` and gives the reason for its result. `SleepDecision` says when a session sleeps, and
/// `TimeoutExtension` says how long an editor that can sleep is kept.
package org.carrel.domain.idle;
