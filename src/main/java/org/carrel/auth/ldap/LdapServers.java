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
import org.carrel.base.file.CaFile;
import org.carrel.config.LdapSettings;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs an operation on the first LDAP server that responds. A server that failed to respond is tried last for the next
/// minute. The methods block, so call them only on virtual threads.
final class LdapServers {
    private static final Logger LOG = LoggerFactory.getLogger(LdapServers.class);
    /// The timeout for connecting and for each response.
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    /// No further server is tried after this time.
    private static final Duration FAILOVER_TIMEOUT = Duration.ofSeconds(12);

    private static final Duration FAILURE_COOLDOWN = Duration.ofMinutes(1);

    private final LdapSettings settings;
    private final InstantSource time;
    private final Map<String, Instant> lastFailures = new ConcurrentHashMap<>();

    /// An LDAP operation. It may be repeated on another server if the first server stops responding.
    interface Operation<T> {
        /// @param connection a connection that is bound with Carrel's service account
        T execute(LDAPConnection connection) throws LDAPException;
    }

    LdapServers(LdapSettings settings, InstantSource time) {
        this.settings = settings;
        this.time = time;
    }

    <T> T execute(Operation<T> operation) throws LDAPException {
        Instant started = time.instant();
        LDAPException last = new LDAPException(ResultCode.CONNECT_ERROR, "no LDAP server is configured");
        for (String server : inOrder(started)) {
            if (time.instant().isAfter(started.plus(FAILOVER_TIMEOUT))) break;
            try {
                T answer = execute(server, operation);
                lastFailures.remove(server);
                return answer;
            } catch (LDAPException failed) {
                if (failed.getResultCode().isConnectionUsable()) throw failed;
                lastFailures.put(server, time.instant());
                LOG.warn("LDAP server not responding server={} cause={}", server, LdapFailures.describe(failed));
                last = failed;
            }
        }
        throw last;
    }

    /// Runs the operation on the given server, even if that server has recently failed.
    <T> T execute(String server, Operation<T> operation) throws LDAPException {
        try (LDAPConnection connection = connect(server)) {
            bindServiceAccount(connection);
            return operation.execute(connection);
        }
    }

    private List<String> inOrder(Instant now) {
        return settings.servers().stream()
                .sorted(Comparator.comparing(server -> hasFailedRecently(server, now)))
                .toList();
    }

    private boolean hasFailedRecently(String server, Instant now) {
        return Optional.ofNullable(lastFailures.get(server))
                .filter(since -> now.isBefore(since.plus(FAILURE_COOLDOWN)))
                .isPresent();
    }

    private LDAPConnection connect(String server) throws LDAPException {
        LDAPURL address = new LDAPURL(server.endsWith("/") ? server.substring(0, server.length() - 1) : server);
        String host = address.getHost();
        if (address.getScheme().equals("ldaps"))
            return new LDAPConnection(tlsSocketFactory(host), options(), host, address.getPort());
        LDAPConnection connection = new LDAPConnection(options(), host, address.getPort());
        if (settings.insecure()) return connection;
        try {
            ExtendedResult answer =
                    connection.processExtendedOperation(new StartTLSExtendedRequest(tlsSocketFactory(host)));
            if (answer.getResultCode().equals(ResultCode.SUCCESS)) return connection;
            throw new LDAPException(answer.getResultCode(), answer.getDiagnosticMessage());
        } catch (LDAPException failed) {
            connection.close();
            if (failed.getResultCode().isClientSideResultCode()) throw failed;
            throw new LDAPException(
                    ResultCode.CONNECT_ERROR, LdapFailures.START_TLS_FAILED + failed.getMessage(), failed);
        }
    }

    private LdapTlsSocketFactory tlsSocketFactory(String host) throws LDAPException {
        try {
            // The CA file is read for every connection, so that changes take effect immediately.
            return new LdapTlsSocketFactory(CaFile.trusting(settings.caFile()).getSocketFactory(), host, TIMEOUT);
        } catch (IOException unusable) {
            throw new LDAPException(ResultCode.PARAM_ERROR, "`ca-file`: " + unusable.getMessage(), unusable);
        }
    }

    private static LDAPConnectionOptions options() {
        LDAPConnectionOptions options = new LDAPConnectionOptions();
        options.setConnectTimeoutMillis((int) TIMEOUT.toMillis());
        options.setResponseTimeoutMillis(TIMEOUT.toMillis());
        // Synchronous mode avoids a separate reader thread.
        options.setUseSynchronousMode(true);
        // Following a referral would send passwords to another server.
        options.setFollowReferrals(false);
        return options;
    }

    /// Binds with the service account that Carrel uses for searches, or anonymously if none is configured.
    void bindServiceAccount(LDAPConnection connection) throws LDAPException {
        if (settings.bind().isEmpty()) {
            connection.bind(new SimpleBindRequest());
            return;
        }
        try {
            connection.bind(new SimpleBindRequest(settings.bind().get(), password()));
        } catch (LDAPException refused) {
            if (!refused.getResultCode().equals(ResultCode.INVALID_CREDENTIALS)) throw refused;
            throw new LDAPException(
                    ResultCode.INAPPROPRIATE_AUTHENTICATION, LdapFailures.BIND_FAILED + refused.getMessage(), refused);
        }
    }

    /// Reads the password file on every call, so that a new password takes effect immediately.
    private String password() throws LDAPException {
        try {
            return Files.readString(settings.passwordFile().orElseThrow()).strip();
        } catch (IOException unreadable) {
            throw new LDAPException(
                    ResultCode.PARAM_ERROR, "could not read the password file: " + unreadable, unreadable);
        }
    }
}
