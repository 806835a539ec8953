package org.carrel.feature.backup.web;

import java.util.List;

/// One piece of a backup download.
/// @param bytes 1 MiB of data, or less in the last piece; encoded as Base64 in JSON
/// @param last whether this is the last piece
/// @param missing in the last piece, a message for each item that the backup does not contain
public record BackupPiece(byte[] bytes, boolean last, List<String> missing) {}
