/// The work of `carrel check`, `carrel storage`, `carrel accounts` and `carrel home import` that the privileged starter
/// never does. This code runs in the command's own process, which is root under `sudo`. Start with `LaunchTrial` or
/// `HomeImport`.
package org.carrel.launch.admin;
