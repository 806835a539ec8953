/// The code that runs as root: the privileged starter, its scripts, and the work of `sudo carrel storage`,
/// `sudo carrel accounts` and `sudo carrel home import`. Start with `StarterMain` and `Starter`.
/// `RootCodeTest` lists what else this code may use.
///
/// Without root, Carrel calls `LocalProcessControl` in its own process.
package org.carrel.launch.root;
