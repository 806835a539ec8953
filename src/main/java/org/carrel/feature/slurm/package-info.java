/// Runs each session as a Slurm job of its user's own account (docs/adr/0066). Start with [SlurmEngine]. The commands
/// themselves are in `launch.protocol.SlurmCommand`, because the privileged starter runs them.
package org.carrel.feature.slurm;
