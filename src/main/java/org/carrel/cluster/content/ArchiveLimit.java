package org.carrel.cluster.content;

/// The default size limit of an uploaded archive. A feature that has a setting for the limit provides it.
public record ArchiveLimit(long bytes) {
    public static final ArchiveLimit DEFAULT = new ArchiveLimit(2L << 30);
}
