package org.carrel.feature.backup.web;

/// Identifies a backup that can be downloaded.
/// @param id the ID with which the backup's pieces are requested
public record BackupInfo(String id) {}
