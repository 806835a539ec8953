/// Starts, finds, measures and signals the processes of sessions. Start with `Spawn` and `SessionProcesses`.
package org.carrel.launch.root.processes;
