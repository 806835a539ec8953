import io.undertow.Undertow;
import io.undertow.UndertowOptions;
import io.undertow.server.HttpHandler;
import io.undertow.server.handlers.PathHandler;
import io.undertow.server.handlers.proxy.ProxyHandler;
import io.undertow.server.handlers.proxy.SimpleProxyClientProvider;
import io.undertow.util.Headers;
import io.undertow.util.HttpString;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;

/// Undertow as ShinyProxy uses it (ContainerProxy's `ProxyMappingManager`): a `ProxyHandler` with a
/// `SimpleProxyClientProvider` for each session, under its prefix. Spring, the servlet's dispatch and the heartbeats are
/// left out, so ShinyProxy takes more than this.
///
/// Arguments: `ROUTES PORT [TLS-PORT KEY-STORE]`; a line of ROUTES is `PREFIX TARGET`.
final class UndertowProxy {
    private static final String LOOPBACK = "127.0.0.1";
    private static final HttpString X_FORWARDED_PREFIX = new HttpString("X-Forwarded-Prefix");

    public static void main(String[] words) throws IOException, GeneralSecurityException {
        PathHandler sessions = new PathHandler();
        for (String line : Files.readAllLines(Path.of(words[0]))) {
            String[] route = line.split(" ");
            sessions.addPrefixPath(route[0], proxy(route[0], URI.create(route[1])));
        }
        Undertow.Builder server = Undertow.builder()
                .setHandler(sessions)
                .setServerOption(UndertowOptions.ENABLE_HTTP2, true)
                .addHttpListener(Integer.parseInt(words[1]), LOOPBACK);
        if (words.length > 2) server.addHttpsListener(Integer.parseInt(words[2]), LOOPBACK, tls(new File(words[3])));
        server.build().start();
    }

    @SuppressWarnings("deprecation") // the provider is ShinyProxy's choice
    private static HttpHandler proxy(String prefix, URI target) {
        ProxyHandler proxy = ProxyHandler.builder()
                .setProxyClient(new SimpleProxyClientProvider(target))
                .setMaxConnectionRetries(2)
                .build();
        return exchange -> {
            exchange.getRequestHeaders()
                    .put(Headers.X_FORWARDED_HOST, exchange.getHostAndPort())
                    .put(X_FORWARDED_PREFIX, prefix);
            proxy.handleRequest(exchange);
        };
    }

    private static SSLContext tls(File keyStore) throws IOException, GeneralSecurityException {
        char[] noPassword = {};
        KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        keys.init(KeyStore.getInstance(keyStore, noPassword), noPassword);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(keys.getKeyManagers(), null, null);
        return context;
    }
}
