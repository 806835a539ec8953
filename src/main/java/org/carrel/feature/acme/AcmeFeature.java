package org.carrel.feature.acme;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.base.AlertSource;
import org.carrel.base.Loop;
import org.carrel.base.Trigger;
import org.carrel.cli.CommandGroup;
import org.carrel.cli.Subcommand;
import org.carrel.config.Settings;
import org.carrel.config.SettingsSection;
import org.carrel.gateway.context.HttpChallenges;
import org.carrel.gateway.tls.ListenerCertificate;
import org.carrel.server.Feature;
import org.carrel.server.FeatureSet;
import org.carrel.server.NodeContext;
import org.carrel.server.RunningNode;
import org.carrel.server.host.ServiceAccount;

/// Automatic HTTPS: one gateway orders a certificate by ACME, and all gateways serve it (ADR 74).
public final class AcmeFeature implements Feature {
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(5);

    @Override
    public List<SettingsSection<?>> settings() {
        return List.of(AcmeSettings.SECTION);
    }

    @Override
    public List<Subcommand> commands(FeatureSet features) {
        return List.of(new Subcommand("certificate", CommandGroup.ADMINISTRATORS, 25, CertificateCommand::new));
    }

    @Override
    public void prepareAsRoot(Settings settings, ServiceAccount account) throws IOException {
        Optional<AcmeSettings> acme = settings.of(AcmeSettings.SECTION);
        if (acme.isEmpty()) return;
        CertificateAuthority.openLibrary();
        Optional<Path> key = acme.get()
                .externalAccount()
                .map(AcmeSettings.ExternalAccount::hmacKeyFile)
                .filter(Files::exists);
        if (key.isPresent()) account.grantReadAccess(key.get());
    }

    @Override
    public Startup open(NodeContext node) throws IOException {
        Optional<AcmeSettings> configured = node.settings.of(AcmeSettings.SECTION);
        if (configured.isEmpty())
            return running ->
                    running.web().addRoutes(CertificateResources.disabled().routes());
        AcmeSettings settings = configured.get();
        // Certificates expire by the wall clock. The node's steady clock misses corrections and suspensions.
        InstantSource time = InstantSource.system();
        CertificateStore store = new CertificateStore(
                node.store,
                new CertificateSpec(settings.directory().toString(), settings.names()),
                settings.externalAccount().map(AcmeSettings.ExternalAccount::keyId),
                time);
        AutomaticCertificate certificate = new AutomaticCertificate(store, node.store::isGateway, time);
        node.extensions.provide(ListenerCertificate.class, certificate);
        node.extensions.provide(AlertSource.class, certificate);
        node.extensions.provide(HttpChallenges.class, store::challengeResponse);
        CertificateOrders orders = new CertificateOrders(
                store, CertificateAuthority.of(settings), node.settings.node().name(), node.audit, time);
        return running -> startRenewals(node, running, orders, certificate);
    }

    private static void startRenewals(
            NodeContext node, RunningNode running, CertificateOrders orders, AutomaticCertificate certificate) {
        RenewalScheduler scheduler =
                new RenewalScheduler(orders, certificate, running.cluster().gateways()::reachable, node.time);
        Loop checks = Loop.every("certificate-orders", CHECK_INTERVAL, () -> {
            certificate.refresh();
            scheduler.orderIfDue();
        });
        node.closer.add(() -> checks.close(Loop.SHORT_CLOSE_TIMEOUT));
        checks.onPlatformThread().startAfter(Trigger.event(running.awaitSharedState()));
        running.web().addRoutes(new CertificateResources(Optional.of(scheduler), checks::request, node.audit).routes());
        running.sessions()
                .metrics
                .gauge(
                        "carrel_certificate_order_failures",
                        "Number of certificate orders that have failed since the last certificate was issued",
                        Map.of(),
                        scheduler::failures);
    }
}
