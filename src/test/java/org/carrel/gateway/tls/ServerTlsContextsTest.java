package org.carrel.gateway.tls;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.handler.ssl.OpenSslContext;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import org.carrel.gateway.context.GatewayLimits;
import org.carrel.gateway.support.GatewayFixture;
import org.carrel.gateway.support.RawClient;
import org.carrel.support.PemFiles;
import org.carrel.support.PemFiles.KeyType;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ServerTlsContextsTest {
    @TempDir
    Path directory;

    @ParameterizedTest
    @CsvSource({"RSA_2048, true", "EC_P384, true", "ED25519, false"})
    void every_key_type_works_with_tls_1_2_and_1_3(KeyType key, boolean byBoringSsl) throws Exception {
        PemFiles files = PemFiles.make(directory, "portal", key);
        try (FileCertificate certificate =
                        FileCertificate.open(files.certificate(), files.key(), InstantSource.system());
                GatewayFixture stage = new GatewayFixture(
                        GatewayFixture.settings(GatewayLimits.DEFAULT).with(certificate::context))) {
            assertThat(certificate.context() instanceof OpenSslContext).isEqualTo(byBoringSsl);
            for (String version : List.of("TLSv1.3", "TLSv1.2"))
                try (RawClient client = RawClient.encrypted(stage.gateway().address(), List.of(version))) {
                    assertThat(client.exchange("GET / HTTP/1.1\r\nHost: " + stage.portal() + "\r\n\r\n")
                                    .status())
                            .isEqualTo(200);
                }
        }
    }
}
