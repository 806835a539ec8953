package org.carrel.support;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.zip.GZIPOutputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarConstants;
import org.apache.commons.compress.archivers.zip.ZipEncodingHelper;

/// Builds tar.gz archives that may be malformed. A header can have any values, and its content can be missing.
public final class TarGz {
    private final ByteArrayOutputStream packed = new ByteArrayOutputStream();
    private final GZIPOutputStream to;

    public TarGz() throws IOException {
        to = new GZIPOutputStream(packed);
    }

    public TarGz file(String name, String text) throws IOException {
        return entry(name, TarConstants.LF_NORMAL, text);
    }

    public TarGz entry(String name, byte type, String text) throws IOException {
        byte[] content = text.getBytes(StandardCharsets.UTF_8);
        header(name, type, content.length, "");
        to.write(content);
        return zeros(-content.length & 511);
    }

    public TarGz header(String name, byte type, long size, String link) throws IOException {
        TarArchiveEntry entry = new TarArchiveEntry(name, type, true);
        entry.setSize(size);
        entry.setLinkName(link);
        byte[] block = new byte[512];
        entry.writeEntryHeader(block, ZipEncodingHelper.getZipEncoding("UTF-8"), true);
        to.write(block);
        return this;
    }

    public TarGz zeros(int count) throws IOException {
        to.write(new byte[count]);
        return this;
    }

    public byte[] bytes() throws IOException {
        zeros(1024).to.close();
        return packed.toByteArray();
    }
}
