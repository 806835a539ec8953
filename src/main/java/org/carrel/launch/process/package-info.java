/// Runs sessions as local processes. Start with `ProcessLauncher`. This package is the unprivileged client: whatever
/// needs root goes through `StarterClient` to the privileged starter in `launch.root`.
package org.carrel.launch.process;
