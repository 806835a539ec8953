package org.carrel.auth.ldap;

import static org.assertj.core.api.Assertions.assertThat;

import com.unboundid.asn1.ASN1OctetString;
import com.unboundid.ldap.listener.InMemoryDirectoryServer;
import com.unboundid.ldap.listener.InMemoryDirectoryServerConfig;
import com.unboundid.ldap.listener.interceptor.InMemoryInterceptedSearchRequest;
import com.unboundid.ldap.listener.interceptor.InMemoryInterceptedSearchResult;
import com.unboundid.ldap.listener.interceptor.InMemoryOperationInterceptor;
import com.unboundid.ldap.sdk.Control;
import com.unboundid.ldap.sdk.LDAPResult;
import com.unboundid.ldap.sdk.ResultCode;
import com.unboundid.ldap.sdk.controls.SimplePagedResultsControl;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.carrel.auth.ProviderCheck.UserLookup;
import org.carrel.config.LdapSettings;
import org.carrel.domain.user.ProviderId;
import org.junit.jupiter.api.Test;

class LdapGroupSearchTest {
    private static final String BASE = "dc=lab,dc=example";

    /// Makes every search result announce another page.
    private static final class EndlessPaging extends InMemoryOperationInterceptor {
        @Override
        public void processSearchRequest(InMemoryInterceptedSearchRequest asked) {
            asked.setRequest(asked.getRequest().duplicate(new Control[0]));
        }

        @Override
        public void processSearchResult(InMemoryInterceptedSearchResult found) {
            Control more = new SimplePagedResultsControl(0, new ASN1OctetString("more"));
            found.setResult(new LDAPResult(
                    found.getMessageID(), ResultCode.SUCCESS, null, null, new String[0], new Control[] {more}));
        }
    }

    @Test
    void a_search_with_endless_result_pages_times_out() throws Exception {
        InMemoryDirectoryServerConfig config = new InMemoryDirectoryServerConfig(BASE);
        config.setSchema(null);
        config.addInMemoryOperationInterceptor(new EndlessPaging());
        InMemoryDirectoryServer server = new InMemoryDirectoryServer(config);
        server.add("dn: " + BASE, "objectClass: domain", "dc: lab");
        server.add("dn: uid=ada," + BASE, "objectClass: person", "uid: ada", "cn: Ada", "sn: L");
        server.startListening();
        AtomicLong seconds = new AtomicLong();
        InstantSource hurried = () -> Instant.ofEpochSecond(seconds.incrementAndGet());
        LdapSettings settings = new LdapSettings(
                List.of("ldap://127.0.0.1:" + server.getListenPort()),
                true,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                BASE,
                BASE,
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
        try {
            assertThat(new LdapProvider(new ProviderId("lab"), settings, hurried).lookUpUser("ada"))
                    .isInstanceOfSatisfying(
                            UserLookup.Unavailable.class,
                            result -> assertThat(result.reason()).contains("longer than 15 s", "`groups-from`"));
        } finally {
            server.shutDown(true);
        }
    }
}
