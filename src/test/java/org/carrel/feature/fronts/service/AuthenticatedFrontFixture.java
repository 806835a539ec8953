package org.carrel.feature.fronts.service;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.carrel.auth.Account;
import org.carrel.auth.Auth;
import org.carrel.auth.Enrolments;
import org.carrel.auth.ProxyClaims;
import org.carrel.auth.identity.Accounts;
import org.carrel.base.audit.Audit;
import org.carrel.base.http.Answer;
import org.carrel.base.http.Request;
import org.carrel.domain.app.FrontRules;
import org.carrel.domain.route.Addresses;
import org.carrel.domain.route.Destination;
import org.carrel.domain.user.Scope;
import org.carrel.domain.user.UserId;
import org.carrel.gateway.Gateway;
import org.carrel.gateway.context.GatewayMetrics;
import org.carrel.gateway.context.GatewaySettings;
import org.carrel.gateway.tls.FileCertificate;
import org.carrel.session.access.Admission.ProxyFailure;
import org.carrel.session.access.Pages;
import org.carrel.support.FakeUsers;
import org.carrel.support.PemFiles;
import org.carrel.support.Stores;

/// Runs real Rserve servers behind a TCP front and the public listener, with users who can get tokens.
final class AuthenticatedFrontFixture implements AutoCloseable {
    static final UserId BEN = new UserId("ben");

    final RserveFrontFixture bench;
    final FakeUsers users = new FakeUsers();
    final Auth auth;
    final Gateway gateway;
    final PemFiles files;
    final Map<UserId, Account> accounts = new ConcurrentHashMap<>();
    private final FileCertificate certificate;

    AuthenticatedFrontFixture(Path state, FrontRules rules) throws Exception {
        for (UserId user : List.of(RserveFrontFixture.ADA, BEN)) accounts.put(user, new Account(user, Set.of(), "1"));
        auth = new Auth(
                Files.createDirectory(state.resolve("auth")),
                Stores.inMemory(InstantSource.system()),
                Accounts.BY_NAME,
                Optional.empty(),
                user -> Optional.ofNullable(accounts.get(user)),
                new Auth.SignInMethods(List.of(), Enrolments.NONE, ProxyClaims.NONE),
                InstantSource.system(),
                Audit.NONE);
        files = PemFiles.make(state, "portal");
        certificate = FileCertificate.open(files.certificate(), files.key(), InstantSource.system());
        bench = new RserveFrontFixture(
                state,
                1,
                rules,
                new Fronts.ClientAuthentication(auth.identities(), users.statuses, Optional.of(certificate::pair)));
        Addresses addresses = new Addresses(Set.of("localhost", "127.0.0.1"), Optional.empty());
        gateway = Gateway.listen(
                GatewaySettings.on(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                        .with(certificate::context),
                () -> addresses,
                auth.identities(),
                bench.agent,
                bench.agent,
                new NoPages(),
                GatewayMetrics.NONE);
        gateway.attach(bench.fronts);
    }

    String token(UserId user, Scope... scopes) throws IOException {
        return auth.tokens().create(user, Set.of(scopes), Duration.ofHours(1)).token();
    }

    @Override
    public void close() throws IOException {
        gateway.close(Duration.ZERO);
        bench.close();
        certificate.close();
    }

    private static final class NoPages implements Pages {
        @Override
        public Answer portal(Request request) {
            return Answer.text(200, "the portal\n");
        }

        @Override
        public Answer sessionResource(Request request, Destination.SessionResource place) {
            return Answer.empty(404);
        }

        @Override
        public Answer serviceResource(Request request, Destination.ServiceResource place) {
            return Answer.empty(404);
        }

        @Override
        public Answer proxyError(Request request, Destination.InSession place, ProxyFailure hindrance) {
            return Answer.empty(404);
        }
    }
}
