package org.carrel.session.agent.stop;

import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.carrel.api.WrittenFilesInfo;
import org.carrel.launch.WorkingCopyRules;

/// Builds a ZIP archive of the files that a session wrote, from the output of the script `collect.pl`. The session
/// controls the file names, so this class sanitizes them to make unpacking safe.
/// @param listed the files to show in the report. Files that are missing from the archive come first, because only the
///     report can show them
record WrittenFileArchive(List<WrittenFilesInfo.WrittenFile> listed, int count, int kept) {
    private static final int MAX_LISTED = 50;
    private static final int MAX_PATH_CHARACTERS = 400;

    static WrittenFileArchive write(DataInputStream from, ZipOutputStream to) throws IOException {
        int count = from.readInt();
        List<WrittenFilesInfo.WrittenFile> files = new ArrayList<>();
        Set<String> names = new HashSet<>();
        long bytesLeft = WorkingCopyRules.MAX_BYTES;
        for (int number = 0; number < Math.min(count, WorkingCopyRules.MAX_FILES); number++) {
            // A listing without file contents includes only the first few names.
            if (from.available() == 0) break;
            String path = sanitizePath(new String(from.readNBytes(from.readUnsignedShort()), StandardCharsets.UTF_8));
            long size = from.readLong();
            if (!from.readBoolean()) {
                files.addFirst(new WrittenFilesInfo.WrittenFile(path, size));
                continue;
            }
            if (size < 0 || size > bytesLeft) throw new IOException("the written files exceed the size limit");
            bytesLeft -= size;
            while (!names.add(path)) path += "~" + number;
            files.add(new WrittenFilesInfo.WrittenFile(path, size));
            to.putNextEntry(new ZipEntry(path));
            copy(from, to, size);
        }
        return new WrittenFileArchive(files.stream().limit(MAX_LISTED).toList(), count, names.size());
    }

    private static String sanitizePath(String path) {
        String end = path.substring(Math.max(0, path.length() - MAX_PATH_CHARACTERS));
        return end.replaceAll("[\\p{Cc}\\p{Cs}\\\\]|^/|(?<=^.):|(?<![^/])\\.\\.(?![^/])", "_");
    }

    private static void copy(DataInputStream from, OutputStream to, long size) throws IOException {
        byte[] buffer = new byte[8192];
        for (long left = size; left > 0; left -= buffer.length) {
            int length = (int) Math.min(left, buffer.length);
            from.readFully(buffer, 0, length);
            to.write(buffer, 0, length);
        }
    }
}
