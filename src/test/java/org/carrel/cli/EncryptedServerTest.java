package org.carrel.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.carrel.cluster.trust.ServerKey;
import org.carrel.main.Features;
import org.carrel.support.PemFiles;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests CLI commands against a server whose certificate is not signed by a trusted authority.
class EncryptedServerTest {
    private static final byte[] NO_APPS = "{\"items\":[]}".getBytes(StandardCharsets.UTF_8);

    @TempDir
    private Path home;

    private final ByteArrayOutputStream err = new ByteArrayOutputStream();
    private PemFiles files;
    private HttpsServer server;
    private HttpServer plain;

    @BeforeEach
    void start() throws Exception {
        files = PemFiles.make(home, "lab");
        ServerKey pair = ServerKey.read(files.certificate(), files.key());
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        store.setKeyEntry("lab", pair.key(), new char[0], pair.chain().toArray(Certificate[]::new));
        KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        keys.init(store, new char[0]);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(keys.getKeyManagers(), null, null);
        InetSocketAddress anywhere = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        server = HttpsServer.create(anywhere, 0);
        server.setHttpsConfigurator(new HttpsConfigurator(context));
        server.createContext("/", exchange -> {
            exchange.sendResponseHeaders(200, NO_APPS.length);
            exchange.getResponseBody().write(NO_APPS);
            exchange.close();
        });
        server.start();
        plain = HttpServer.create(anywhere, 0);
        plain.createContext("/", exchange -> {
            exchange.getResponseHeaders().add("Location", url() + exchange.getRequestURI());
            exchange.sendResponseHeaders(308, -1);
            exchange.close();
        });
        plain.start();
    }

    @AfterEach
    void stop() {
        server.stop(0);
        plain.stop(0);
    }

    private String url() {
        return "https://localhost:" + server.getAddress().getPort();
    }

    private int apps(Map<String, String> environment, String... more) {
        CommandEnvironment commandEnvironment = new CommandEnvironment(
                new PrintStream(new ByteArrayOutputStream(), true, StandardCharsets.UTF_8),
                new PrintStream(err, true, StandardCharsets.UTF_8),
                environment,
                home,
                false,
                InstantSource.system(),
                List::of,
                _ -> Optional.empty(),
                _ -> Optional.empty());
        String[] arguments = new String[more.length + 1];
        arguments[0] = "apps";
        System.arraycopy(more, 0, arguments, 1, more.length);
        return CarrelCommand.execute(commandEnvironment, Features.ALL.commands(), arguments);
    }

    private String errors() {
        return err.toString(StandardCharsets.UTF_8);
    }

    @Test
    void trusts_a_certificate_given_by_option_or_environment_variable() {
        String file = files.certificate().toString();
        assertThat(apps(Map.of(), "--url", url(), "--ca", file)).isZero();
        assertThat(apps(Map.of("CARREL_URL", url(), "CARREL_CA", file))).isZero();
    }

    @Test
    void trusts_a_certificate_in_the_configuration_directory() throws Exception {
        Files.copy(
                files.certificate(),
                Files.createDirectories(home.resolve(".config/carrel")).resolve("ca.pem"));
        assertThat(apps(Map.of("CARREL_URL", url()))).isZero();
    }

    @Test
    void an_untrusted_certificate_error_suggests_the_ca_option() {
        assertThat(apps(Map.of("CARREL_URL", url()))).isEqualTo(1);
        assertThat(errors())
                .contains("The certificate of " + url() + " is not signed by a trusted", "--ca FILE")
                .doesNotContain("PKIX");
    }

    @Test
    void a_redirect_from_http_reports_the_https_address() {
        String here = "http://localhost:" + plain.getAddress().getPort();
        assertThat(apps(Map.of("CARREL_URL", here))).isEqualTo(2);
        assertThat(errors())
                .contains(here + ": the server redirected the request to " + url() + ". Specify the new address");
    }
}
