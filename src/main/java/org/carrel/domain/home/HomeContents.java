package org.carrel.domain.home;

/// What a walk through a home directory has found.
/// @param bytes the disk space of all files and folders
/// @param entries the number of files and folders
/// @param obstacle why the home cannot be copied completely, or an empty string
public record HomeContents(long bytes, long entries, String obstacle) {}
