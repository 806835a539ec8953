/// The interfaces through which other features find home directories. `HomeLocator` works on a running node, and
/// `StoredHomes` works on the state directory of a stopped node.
package org.carrel.feature.homes.api;
