/// Guards the compatibility promise: an interface that was released keeps working. `Facts` is the recorded form of an
/// interface, `InterfacesTest` compares the recordings with the current code, and `EntryPoints` is the only class that
/// knows where things are in the program. See "Compatibility" in CONTRIBUTING.md.
package org.carrel.compatibility;
