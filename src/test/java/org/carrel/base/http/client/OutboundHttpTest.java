package org.carrel.base.http.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpRequest;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.carrel.support.ConnectProxy;
import org.carrel.support.PemFiles;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OutboundHttpTest {
    @TempDir
    Path directory;

    @Test
    void a_server_with_a_private_ca_is_reached_through_the_proxy_of_the_environment() throws Exception {
        PemFiles files = PemFiles.make(directory, "server");
        HttpsServer server = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.setHttpsConfigurator(new HttpsConfigurator(files.serverContext()));
        server.createContext("/", exchange -> {
            exchange.sendResponseHeaders(204, -1);
            exchange.close();
        });
        server.start();
        HttpRequest request = HttpRequest.newBuilder(URI.create(
                        "https://login.localhost:" + server.getAddress().getPort() + "/secret"))
                .build();
        try (ConnectProxy proxy = new ConnectProxy()) {
            Map<String, String> environment = Map.of("https_proxy", proxy.url());
            assertThat(new OutboundHttp(Optional.of(files.certificate()), environment)
                            .send(request)
                            .statusCode())
                    .isEqualTo(204);
            assertThat(proxy.heads()).singleElement().asString().startsWith("CONNECT login.localhost:");
            assertThatThrownBy(() -> new OutboundHttp(Optional.empty(), environment).send(request))
                    .hasMessageContaining("unknown certificate authority")
                    .hasMessageNotContaining("secret");
        } finally {
            server.stop(0);
        }
    }

    @Test
    void loopback_and_no_proxy_hosts_are_reached_directly() {
        OutboundHttp http =
                new OutboundHttp(Optional.empty(), Map.of("https_proxy", "localhost:1", "no_proxy", ".lab.example"));
        assertThat(http.proxyFor(URI.create("https://other.example"))).isPresent();
        assertThat(http.proxyFor(URI.create("https://LOGIN.lab.example"))).isEmpty();
        assertThat(http.proxyFor(URI.create("https://127.0.0.1:8443"))).isEmpty();
    }
}
