package org.carrel.feature.backup.service;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HexFormat;
import java.util.List;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.apache.commons.compress.archivers.tar.TarConstants;
import org.carrel.base.Digests;
import org.carrel.base.archive.TarArchive;
import org.carrel.support.TarGz;
import org.carrel.support.fuzz.FuzzTarget;
import org.carrel.support.fuzz.Pieces;

/// Reads the input as the tar archive of an app, of a backup and of a cluster key. The target adds the gzip layer,
/// whose checksum would otherwise reject almost every input. Nothing is extracted.
public final class ArchiveFuzzTarget implements FuzzTarget {
    private static final int MAX_APP_BYTES = 2000;
    private static final Path APP = Path.of("/app");

    @Override
    public List<byte[]> seeds() throws IOException {
        String manifest = """
    {"format":2,"made":"2026-01-01T00:00:00Z","nodes":[
    {"name":"n1","version":"1","settings":"/a","state":"/b","parts":["a"]}]}""";
        String end = """
    {"parts":[{"name":"n1/a","bytes":1,"sum":"%s"}],"missing":[]}""".formatted(HexFormat.of().formatHex(Digests.sha256().digest(new byte[] {'a'})));
        return List.of(
                plain(new TarGz()
                        .file(BackupArchive.MANIFEST, manifest)
                        .file("n1/a/000000", "a")
                        .file(BackupArchive.END, end)),
                plain(new TarGz().header("./www/", TarConstants.LF_DIR, 0, "").file("www/app.R", "1")),
                plain(new TarGz()
                        .entry("long", TarConstants.LF_GNUTYPE_LONGNAME, "a/b\0")
                        .file("a", "1")),
                plain(new TarGz()
                        .entry("pax", TarConstants.LF_PAX_EXTENDED_HEADER_LC, "12 path=a.b\n13 mtime=1.5\n9 size=1\n")
                        .file("a", "1")));
    }

    private static byte[] plain(TarGz archive) throws IOException {
        try (InputStream tar = new GZIPInputStream(new ByteArrayInputStream(archive.bytes()))) {
            return tar.readAllBytes();
        }
    }

    @Override
    public boolean run(byte[] input) throws Exception {
        ByteArrayOutputStream packed = new ByteArrayOutputStream();
        try (OutputStream gzip = new GZIPOutputStream(packed)) {
            gzip.write(input);
        }
        boolean isApp = isApp(packed.toByteArray());
        boolean isBackup = Pieces.sameResult(packed.toByteArray(), ArchiveFuzzTarget::isBackup);
        return isKey(input) || isApp || isBackup;
    }

    private static boolean isApp(byte[] packed) throws IOException {
        Path file = Files.write(Files.createTempFile("fuzz", ".tar.gz"), packed, StandardOpenOption.APPEND);
        try {
            long total = TarArchive.read(file, MAX_APP_BYTES, (path, entry, content) -> {
                assertThat(APP.resolve(path).normalize()).startsWithRaw(APP);
                assertThat(entry.isLink() || entry.isSymbolicLink())
                        .as("is a link")
                        .isFalse();
                assertThat(content.transferTo(OutputStream.nullOutputStream())).isLessThanOrEqualTo(entry.getSize());
            });
            assertThat(total).isBetween(0L, (long) MAX_APP_BYTES);
            return true;
        } catch (IOException refused) {
            return false;
        } finally {
            Files.delete(file);
        }
    }

    private static boolean isBackup(List<byte[]> pieces) throws InterruptedException {
        try {
            BackupArchive.Checked backup = BackupArchive.check(Pieces.stream(pieces));
            assertThat(backup.manifest().made()).isNotNull();
            assertThat(backup.manifest().nodes())
                    .allSatisfy(node -> assertThat(node).hasNoNullFieldsOrProperties());
            assertThat(backup.end().missing()).doesNotContainNull();
            return true;
        } catch (IOException refused) {
            return false;
        }
    }

    private static boolean isKey(byte[] tar) {
        try {
            KeyPart.read(new ByteArrayInputStream(tar)).files().forEach((name, content) -> {
                assertThat(APP.resolve(name).normalize()).hasParentRaw(APP);
                assertThat(content.length).isLessThan(tar.length);
            });
            return true;
        } catch (IOException refused) {
            return false;
        }
    }
}
