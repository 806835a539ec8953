package org.carrel.feature.acme.client;

import java.io.IOException;
import java.net.URI;
import java.net.URL;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import javax.crypto.spec.SecretKeySpec;
import org.carrel.base.http.client.OutboundHttp;
import org.carrel.cluster.trust.ServerKey;
import org.carrel.feature.acme.AcmeSettings;
import org.carrel.feature.acme.CertificateAuthority;
import org.carrel.feature.acme.OrderException;
import org.shredzone.acme4j.AccountBuilder;
import org.shredzone.acme4j.Login;
import org.shredzone.acme4j.Session;
import org.shredzone.acme4j.connector.Connection;
import org.shredzone.acme4j.connector.Resource;
import org.shredzone.acme4j.exception.AcmeException;
import org.shredzone.acme4j.exception.AcmeLazyLoadingException;
import org.shredzone.acme4j.exception.AcmeProtocolException;
import org.shredzone.acme4j.exception.AcmeServerException;
import org.shredzone.acme4j.toolbox.AcmeUtils;
import org.shredzone.acme4j.toolbox.JSON;

/// Orders certificates from an ACME server (RFC 8555).
public final class AcmeClient implements CertificateAuthority {
    private final AcmeSettings settings;
    private final OutboundHttp http;

    public AcmeClient(AcmeSettings settings) {
        this(settings, new OutboundHttp(settings.caFile()));
    }

    AcmeClient(AcmeSettings settings, OutboundHttp http) {
        this.settings = settings;
        this.http = http;
    }

    @Override
    public ServerKey order(KeyPair account, List<String> names, HttpResponses responses)
            throws OrderException, InterruptedException {
        AuthorityConnections connections = new AuthorityConnections(http);
        try {
            Login login = signIn(connections.openSession(settings.directory()), account);
            PendingOrder order = new PendingOrder(
                    login.newOrder().domains(withoutRedundant(names)).create(), settings, names);
            order.validate(responses);
            return order.finish();
        } catch (AcmeException | AcmeLazyLoadingException | AcmeProtocolException | IOException failed) {
            if (Thread.interrupted()) throw new InterruptedException();
            throw new OrderException(OrderErrors.describe(failed), connections.retryAfter());
        }
    }

    /// The request needs no account, but acme4j's `RenewalInfo` is available only after signing in.
    @Override
    public Optional<RenewalWindow> renewalWindow(X509Certificate certificate) throws IOException, InterruptedException {
        Session session = new AuthorityConnections(http).openSession(settings.directory());
        try (Connection connection = session.connect()) {
            Optional<URL> base = session.resourceUrlOptional(Resource.RENEWAL_INFO);
            if (base.isEmpty()) return Optional.empty();
            String url =
                    base.get().toString().replaceFirst("/?$", "/") + AcmeUtils.getRenewalUniqueIdentifier(certificate);
            connection.sendRequest(URI.create(url).toURL(), session, null);
            JSON window = connection.readJsonResponse().get("suggestedWindow").asObject();
            return Optional.of(new RenewalWindow(
                    window.get("start").asInstant(), window.get("end").asInstant(), connection.getRetryAfter()));
        } catch (AcmeException | AcmeProtocolException | IllegalArgumentException failed) {
            if (Thread.interrupted()) throw new InterruptedException();
            throw new IOException(
                    OrderErrors.quote(String.valueOf(Objects.requireNonNullElse(failed.getCause(), failed)
                            .getMessage())),
                    failed);
        }
    }

    /// Let's Encrypt refuses an order that contains both a wildcard and a name that the wildcard covers.
    private static List<String> withoutRedundant(List<String> names) {
        return names.stream()
                .filter(name -> name.startsWith("*.") || !AcmeSettings.hasWildcardFor(name, names))
                .toList();
    }

    /// Registers the key. If the key is already registered, the authority returns its account (section 7.3.1).
    private Login signIn(Session session, KeyPair key) throws AcmeException, IOException {
        AccountBuilder account = new AccountBuilder().useKeyPair(key).agreeToTermsOfService();
        settings.email().ifPresent(account::addEmail);
        if (settings.externalAccount().isPresent()) {
            AcmeSettings.ExternalAccount external = settings.externalAccount().get();
            // acme4j would choose the algorithm by the key's length, but not every authority accepts the others.
            account.withKeyIdentifier(external.keyId(), new SecretKeySpec(external.readKey(), "HMAC"))
                    .withMacAlgorithm("HS256");
        }
        try {
            return account.createLogin(session);
        } catch (AcmeServerException refused) {
            throw new IOException(OrderErrors.ofAccount(refused.getProblem()), refused);
        }
    }
}
