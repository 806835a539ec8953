/// Starts sessions' workloads, and finds them again after Carrel restarts. Start with `Launcher`, which also lists
/// the optional capabilities. The implementations are in `process` and `docker`.
package org.carrel.launch;
