package org.carrel.peer.legacy;

/// Supplies the digest of all home locations. Nodes of earlier versions read it from gossip to detect changes.
@FunctionalInterface
public interface LegacyHomeDigest {
    String current();
}
