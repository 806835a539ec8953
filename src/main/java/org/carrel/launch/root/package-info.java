/// The code that runs as root: the privileged starter and its scripts. Start with `StarterMain` and `Starter`.
/// `RootCodeTest` lists what else this code may use.
///
/// Without root, Carrel calls `LocalProcessControl` in its own process.
///
/// `LocalProcessControl` passes the work to the packages `processes`, `cgroups`, `network` and `files`. They build on
/// `homes`, `accounts` and `host`. Classes that only commands use are in `launch.admin`.
package org.carrel.launch.root;
