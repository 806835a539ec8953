/// Creates and labels homes, replicas and group folders, and checks their owners. Start with `HomesDirectory`.
package org.carrel.launch.root.homes;
