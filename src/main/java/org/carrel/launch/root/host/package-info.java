/// Accesses the machine: system calls, `/proc`, file permissions and Carrel's directories. Start with `Directories` and
/// `Proc`.
package org.carrel.launch.root.host;
