package org.carrel.feature.acme;

import static org.assertj.core.api.Assertions.assertThatCode;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Date;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.carrel.base.audit.Audit;
import org.carrel.cluster.claim.ClusterTask;
import org.carrel.cluster.store.ReplicatedStore;
import org.carrel.cluster.trust.ServerKey;
import org.carrel.domain.machine.NodeName;
import org.carrel.support.MemoryDisk;
import org.carrel.support.Stores;
import org.carrel.support.TestClock;
import org.carrel.web.rest.Route;

/// Gateways with in-memory stores and a controlled clock. Orders yield self-signed certificates for 90 days.
public final class RenewalFixture {
    static final CertificateSpec SPEC =
            new CertificateSpec("https://localhost/dir", List.of("r.example", "*.s.example"));

    final TestClock clock = new TestClock();
    final List<TestGateway> responding = new CopyOnWriteArrayList<>();
    /// The gateway that placed each order.
    final List<TestGateway> orders = new CopyOnWriteArrayList<>();
    final Set<PublicKey> accounts = new HashSet<>();
    final List<Audit.Entry> audited = new CopyOnWriteArrayList<>();
    volatile Validation validation = _ -> {};
    volatile Optional<CertificateAuthority.RenewalWindow> window = Optional.empty();
    volatile boolean failsWindowRequests;

    /// Runs in the middle of an order, after the challenge has been published.
    interface Validation {
        void run(TestGateway ordering) throws OrderException, IOException, InterruptedException;
    }

    /// One process of a gateway, and the authority as that process sees it.
    final class TestGateway implements CertificateAuthority {
        final NodeName name;
        final MemoryDisk disk;
        final ReplicatedStore replica;
        final CertificateStore store;
        final AutomaticCertificate certificate;
        final RenewalScheduler scheduler;
        Duration clockError = Duration.ZERO;
        int windowRequests;

        private TestGateway(NodeName name, MemoryDisk disk, CertificateSpec spec) throws IOException {
            this.name = name;
            this.disk = disk;
            InstantSource time = () -> clock.instant().plus(clockError);
            replica = Stores.on(disk, time);
            store = new CertificateStore(replica, spec, Optional.empty(), time);
            certificate = new AutomaticCertificate(store, replica::isGateway, time);
            scheduler = new RenewalScheduler(
                    new CertificateOrders(store, this, name, audited::add, time),
                    certificate,
                    () -> responding.stream().map(it -> it.name).toList(),
                    clock);
            responding.add(this);
        }

        TestGateway restart(CertificateSpec spec) throws IOException {
            responding.remove(this);
            return new TestGateway(name, disk, spec);
        }

        int servedSerial() {
            return certificate.pair().chain().getFirst().getSerialNumber().intValue();
        }

        @Override
        public Optional<RenewalWindow> renewalWindow(X509Certificate asked) throws IOException {
            windowRequests++;
            if (failsWindowRequests) throw new IOException("HTTP 503");
            return window;
        }

        @Override
        public ServerKey order(KeyPair account, List<String> names, HttpResponses responses)
                throws OrderException, InterruptedException {
            orders.add(this);
            accounts.add(account.getPublic());
            try {
                responses.publish(Map.of("token", "token.thumbprint"));
                replicate();
                validation.run(this);
                return issue();
            } catch (IOException | GeneralSecurityException | OperatorCreationException failed) {
                throw new AssertionError(failed);
            }
        }
    }

    /// Returns the REST routes of a new gateway, which completes a requested order before it responds.
    public List<Route> routes() {
        try {
            RenewalScheduler scheduler = start("n1").getFirst().scheduler;
            return new CertificateResources(
                            Optional.of(scheduler),
                            () -> assertThatCode(scheduler::orderIfDue).doesNotThrowAnyException(),
                            audited::add)
                    .routes();
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
    }

    public void rateLimitOrders(Duration duration) {
        validation = _ -> {
            throw new OrderException(
                    "too many certificates", Optional.of(clock.instant().plus(duration)));
        };
    }

    /// Starts gateways, and returns them in the order of their turns.
    List<TestGateway> start(String... names) throws IOException {
        List<TestGateway> started = new ArrayList<>();
        for (NodeName name : ClusterTask.of("certificate", SPEC.id())
                .rank(Stream.of(names).map(NodeName::new).toList()))
            started.add(new TestGateway(name, new MemoryDisk(), SPEC));
        replicate();
        return started;
    }

    /// Advances the clock, and lets every gateway check once. A gateway whose order is interrupted stops responding.
    void checkAfter(Duration delay) throws IOException {
        clock.advance(delay);
        for (TestGateway gateway : responding.reversed().stream().toList()) {
            try {
                gateway.scheduler.orderIfDue();
            } catch (InterruptedException killed) {
                responding.remove(gateway);
            }
            replicate();
        }
    }

    void replicate() {
        Stores.exchange(responding.stream().map(it -> it.replica).toArray(ReplicatedStore[]::new));
    }

    /// The serial number is the number of the order.
    private ServerKey issue() throws GeneralSecurityException, OperatorCreationException {
        Instant now = clock.instant();
        KeyPair keys = AccountKey.create(now).decode();
        X500Name subject = new X500Name("CN=test");
        var signed = new JcaX509v3CertificateBuilder(
                        subject,
                        BigInteger.valueOf(orders.size()),
                        Date.from(now),
                        Date.from(now.plus(Duration.ofDays(90))),
                        subject,
                        keys.getPublic())
                .build(new JcaContentSignerBuilder("SHA256withECDSA").build(keys.getPrivate()));
        return new ServerKey(keys.getPrivate(), List.of(new JcaX509CertificateConverter().getCertificate(signed)));
    }
}
