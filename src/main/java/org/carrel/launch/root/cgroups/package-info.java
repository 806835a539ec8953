/// Limits the memory and CPU use of sessions with control groups, directly or through systemd. Start with `Cgroups`.
package org.carrel.launch.root.cgroups;
