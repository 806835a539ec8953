package org.carrel.feature.backup.web;

/// @param id what its pieces are asked for by
public record BackupInfo(String id) {}
