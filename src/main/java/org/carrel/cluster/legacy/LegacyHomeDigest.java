package org.carrel.cluster.legacy;

/// Supplies the digest of all home locations. Nodes of earlier versions read it from gossip to detect changes.
@FunctionalInterface
public interface LegacyHomeDigest {
    String current();
}
