/// Runs a server until a signal stops it or a new process takes over. Start with `ServerProcess`. In a hot restart,
/// `HotRestart` runs in the old process and `TakeOver` runs in the new one.
package org.carrel.server.lifecycle;
