/// Everything that Carrel can ask of the privileged starter. Start with `StarterMessages`. The starter decodes these
/// records as root from untrusted bytes, so their constructors are its first check.
package org.carrel.launch.protocol;
