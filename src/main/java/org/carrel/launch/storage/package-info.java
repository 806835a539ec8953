/// The interfaces through which features access the home directories on this node's disk. `HomeFiles` packs and
/// unpacks homes, `ReplicaFiles` transfers them, and `StoredCopies` manages their labeled copies.
package org.carrel.launch.storage;
