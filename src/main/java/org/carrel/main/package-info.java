/// Carrel's entry point. `Main` assembles the commands, and `Features` lists the optional features. The components of
/// a running node are connected in `server`.
package org.carrel.main;
