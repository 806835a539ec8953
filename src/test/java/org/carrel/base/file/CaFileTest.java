package org.carrel.base.file;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import javax.net.ssl.X509TrustManager;
import org.carrel.support.PemFiles;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CaFileTest {
    @Test
    void the_bundle_of_the_system_is_trusted_in_addition_to_the_store_of_java(@TempDir Path directory)
            throws Exception {
        Path bundle = PemFiles.make(directory, "ca").certificate();
        // Red Hat's bundle has comments.
        Files.writeString(bundle, "# Lab CA\n" + Files.readString(bundle));
        assertThat(countWith(directory.resolve("missing"), bundle)).isEqualTo(countWith() + 1);
    }

    private static int countWith(Path... bundles) {
        return ((X509TrustManager) CaFile.javaTrustWith(List.of(bundles))[0]).getAcceptedIssuers().length;
    }
}
