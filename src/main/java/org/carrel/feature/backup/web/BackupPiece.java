package org.carrel.feature.backup.web;

import java.util.List;

/// @param bytes   base64; a mebibyte, of the last piece less
/// @param last    there are no more
/// @param missing with the last one what isn't in the backup, a sentence each
public record BackupPiece(byte[] bytes, boolean last, List<String> missing) {}
