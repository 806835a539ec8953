/// Checks that released interfaces keep working. `Facts` is the recorded form of an interface, `InterfacesTest`
/// compares the recordings with the current code, and `EntryPoints` is the only class that locates the interfaces in
/// the program. See "Compatibility" in CONTRIBUTING.md.
package org.carrel.compatibility;
