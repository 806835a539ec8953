package org.carrel.auth.ldap;

import static org.assertj.core.api.Assertions.assertThat;

import com.unboundid.ldap.listener.InMemoryDirectoryServer;
import com.unboundid.ldap.listener.InMemoryDirectoryServerConfig;
import com.unboundid.ldap.listener.interceptor.InMemoryInterceptedSimpleBindRequest;
import com.unboundid.ldap.listener.interceptor.InMemoryOperationInterceptor;
import com.unboundid.ldap.sdk.LDAPException;
import com.unboundid.ldap.sdk.ResultCode;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.carrel.auth.Authenticator.Credentials;
import org.carrel.auth.Authenticator.Restriction;
import org.carrel.auth.Authenticator.Verdict;
import org.carrel.config.LdapSettings;
import org.carrel.domain.user.ProviderId;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests password checks against a server that returns Active Directory's error messages and does not support TLS.
class LdapPasswordCheckTest {
    private static final String BASE = "dc=lab,dc=example";

    private final AtomicInteger bindAttempts = new AtomicInteger();
    private volatile String reason = "52e";
    private InMemoryDirectoryServer server;

    @BeforeEach
    void open() throws Exception {
        InMemoryDirectoryServerConfig config = new InMemoryDirectoryServerConfig(BASE);
        config.setSchema(null);
        config.addInMemoryOperationInterceptor(new InMemoryOperationInterceptor() {
            @Override
            public void processSimpleBindRequest(InMemoryInterceptedSimpleBindRequest asked) throws LDAPException {
                if (asked.getRequest().getBindDN().isEmpty()) return;
                bindAttempts.incrementAndGet();
                throw new LDAPException(
                        ResultCode.INVALID_CREDENTIALS,
                        "80090308: LdapErr: DSID-0C090447, comment: AcceptSecurityContext error, data " + reason
                                + ", v4563");
            }
        });
        server = new InMemoryDirectoryServer(config);
        server.add("dn: " + BASE, "objectClass: domain", "dc: lab");
        server.add("dn: uid=ada," + BASE, "objectClass: person", "uid: ada", "cn: Ada", "sn: L");
        server.startListening();
    }

    @AfterEach
    void close() {
        server.shutDown(true);
    }

    private Verdict signIn(boolean insecure) {
        LdapSettings settings = new LdapSettings(
                List.of("ldap://127.0.0.1:" + server.getListenPort()),
                insecure,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                BASE,
                BASE,
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
        return new LdapProvider(new ProviderId("lab"), settings, InstantSource.system())
                .authenticate(new Credentials("ada", "pw"));
    }

    @ParameterizedTest
    @CsvSource({"530, ACCOUNT", "531, ACCOUNT", "532, PASSWORD", "533, ACCOUNT", "701, ACCOUNT", "773, PASSWORD"})
    void a_blocked_user_with_the_correct_password_gets_the_reason(String response, Restriction restriction) {
        reason = response;
        assertThat(signIn(true))
                .isInstanceOfSatisfying(
                        Verdict.Blocked.class,
                        barred -> assertThat(barred.restriction()).isEqualTo(restriction));
    }

    @ParameterizedTest
    @ValueSource(strings = {"525", "52e", "775"})
    void a_guessed_password_reveals_nothing_about_the_account(String response) {
        reason = response;
        assertThat(signIn(true)).isInstanceOf(Verdict.Rejected.class);
    }

    @Test
    void sends_no_password_to_a_server_without_tls() {
        assertThat(signIn(false))
                .isInstanceOfSatisfying(
                        Verdict.Unreachable.class,
                        response -> assertThat(response.reason()).contains("StartTLS"));
        assertThat(bindAttempts).hasValue(0);
    }
}
