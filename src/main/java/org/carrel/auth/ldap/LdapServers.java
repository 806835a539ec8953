package org.carrel.auth.ldap;

import com.unboundid.ldap.sdk.ExtendedResult;
import com.unboundid.ldap.sdk.LDAPConnection;
import com.unboundid.ldap.sdk.LDAPConnectionOptions;
import com.unboundid.ldap.sdk.LDAPException;
import com.unboundid.ldap.sdk.LDAPURL;
import com.unboundid.ldap.sdk.ResultCode;
import com.unboundid.ldap.sdk.SimpleBindRequest;
import com.unboundid.ldap.sdk.extensions.StartTLSExtendedRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.carrel.config.LdapSettings;
import org.carrel.base.file.CaFile;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Asks the first server that answers. One that didn't is asked last for a minute. Blocks: virtual threads only.
final class LdapServers {
    private static final Logger LOG = LoggerFactory.getLogger(LdapServers.class);
    /// for a connection, and for each answer
    private static final Duration PATIENCE = Duration.ofSeconds(5);
    /// after which no further server is tried
    private static final Duration PATIENCE_WITH_ALL = Duration.ofSeconds(12);

    private static final Duration REST = Duration.ofMinutes(1);

    private final LdapSettings settings;
    private final InstantSource time;
    private final Map<String, Instant> silentSince = new ConcurrentHashMap<>();

    /// May be asked again at another server, when the first falls silent in the middle.
    interface Question<T> {
        /// @param connection signed in as Carrel
        T ask(LDAPConnection connection) throws LDAPException;
    }

    LdapServers(LdapSettings settings, InstantSource time) {
        this.settings = settings;
        this.time = time;
    }

    <T> T ask(Question<T> question) throws LDAPException {
        Instant began = time.instant();
        LDAPException last = new LDAPException(ResultCode.CONNECT_ERROR, "no LDAP server is configured");
        for (String server : inOrder(began)) {
            if (time.instant().isAfter(began.plus(PATIENCE_WITH_ALL))) break;
            try {
                T answer = ask(server, question);
                silentSince.remove(server);
                return answer;
            } catch (LDAPException failed) {
                if (failed.getResultCode().isConnectionUsable()) throw failed;
                silentSince.put(server, time.instant());
                LOG.warn("LDAP server not responding server={} cause={}", server, LdapFailures.sentence(failed));
                last = failed;
            }
        }
        throw last;
    }

    /// Of one server, whatever it did before.
    <T> T ask(String server, Question<T> question) throws LDAPException {
        try (LDAPConnection connection = connect(server)) {
            signIn(connection);
            return question.ask(connection);
        }
    }

    private List<String> inOrder(Instant now) {
        return settings.servers().stream()
                .sorted(Comparator.comparing(server -> isSilent(server, now)))
                .toList();
    }

    private boolean isSilent(String server, Instant now) {
        return Optional.ofNullable(silentSince.get(server))
                .filter(since -> now.isBefore(since.plus(REST)))
                .isPresent();
    }

    private LDAPConnection connect(String server) throws LDAPException {
        LDAPURL address = new LDAPURL(server.endsWith("/") ? server.substring(0, server.length() - 1) : server);
        String host = address.getHost();
        if (address.getScheme().equals("ldaps"))
            return new LDAPConnection(encrypted(host), options(), host, address.getPort());
        LDAPConnection connection = new LDAPConnection(options(), host, address.getPort());
        if (settings.insecure()) return connection;
        try {
            ExtendedResult answer = connection.processExtendedOperation(new StartTLSExtendedRequest(encrypted(host)));
            if (answer.getResultCode().equals(ResultCode.SUCCESS)) return connection;
            throw new LDAPException(answer.getResultCode(), answer.getDiagnosticMessage());
        } catch (LDAPException failed) {
            connection.close();
            if (failed.getResultCode().isClientSideResultCode()) throw failed;
            throw new LDAPException(ResultCode.CONNECT_ERROR, LdapFailures.NO_START_TLS + failed.getMessage(), failed);
        }
    }

    private TlsSockets encrypted(String host) throws LDAPException {
        try {
            // read each time, so that a new authority counts at once
            return new TlsSockets(CaFile.trusting(settings.caFile()).getSocketFactory(), host, PATIENCE);
        } catch (IOException unusable) {
            throw new LDAPException(ResultCode.PARAM_ERROR, "`ca-file`: " + unusable.getMessage(), unusable);
        }
    }

    private static LDAPConnectionOptions options() {
        LDAPConnectionOptions options = new LDAPConnectionOptions();
        options.setConnectTimeoutMillis((int) PATIENCE.toMillis());
        options.setResponseTimeoutMillis(PATIENCE.toMillis());
        // no reading thread beside the one that asks
        options.setUseSynchronousMode(true);
        // another server would be given the passwords
        options.setFollowReferrals(false);
        return options;
    }

    /// As Carrel, which may search.
    void signIn(LDAPConnection connection) throws LDAPException {
        if (settings.bind().isEmpty()) {
            connection.bind(new SimpleBindRequest());
            return;
        }
        try {
            connection.bind(new SimpleBindRequest(settings.bind().get(), password()));
        } catch (LDAPException refused) {
            if (!refused.getResultCode().equals(ResultCode.INVALID_CREDENTIALS)) throw refused;
            throw new LDAPException(
                    ResultCode.INAPPROPRIATE_AUTHENTICATION, LdapFailures.OWN_PASSWORD + refused.getMessage(), refused);
        }
    }

    /// Read each time, so that a new one counts at once.
    private String password() throws LDAPException {
        try {
            return Files.readString(settings.passwordFile().orElseThrow()).strip();
        } catch (IOException unreadable) {
            throw new LDAPException(
                    ResultCode.PARAM_ERROR, "could not read the password file: " + unreadable, unreadable);
        }
    }
}
