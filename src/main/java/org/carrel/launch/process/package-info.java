/// Runs sessions as local processes, with a separate system account for each user and with cgroup limits. Start with
/// `ProcessLauncher`. Operations that need root go through `StarterClient` to the `Starter`, which is a small
/// separate process.
package org.carrel.launch.process;
