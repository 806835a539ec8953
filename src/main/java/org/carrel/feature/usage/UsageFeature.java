package org.carrel.feature.usage;

import java.io.IOException;
import java.nio.file.Path;
import java.time.ZoneId;
import java.util.List;
import java.util.Optional;
import org.carrel.base.AlertSource;
import org.carrel.base.http.Routes;
import org.carrel.cli.CommandGroup;
import org.carrel.cli.Subcommand;
import org.carrel.config.Settings;
import org.carrel.config.SettingsSection;
import org.carrel.domain.access.AccessRule;
import org.carrel.domain.quota.Prices;
import org.carrel.feature.usage.api.LedgerSnapshots;
import org.carrel.feature.usage.api.MachineRuns;
import org.carrel.feature.usage.api.StoredLedger;
import org.carrel.feature.usage.api.UsageReports;
import org.carrel.peer.rpc.NodeProtocol;
import org.carrel.server.Extensions;
import org.carrel.server.Feature;
import org.carrel.server.FeatureSet;
import org.carrel.server.NodeContext;
import org.carrel.server.RunningNode;
import org.carrel.server.SessionServices;
import org.carrel.server.host.ServiceAccount;
import org.carrel.session.QuotaUsage;
import org.carrel.session.UsedTime;
import org.carrel.web.page.PageResponses;
import org.carrel.web.page.PageRoutes;
import org.carrel.web.page.Tab;

/// Records who used which app and for how long, and reports that usage.
public final class UsageFeature implements Feature, StoredLedger {
    @Override
    public List<SettingsSection<?>> settings() {
        return List.of(LedgerSettings.SECTION);
    }

    @Override
    public List<Subcommand> commands(FeatureSet features) {
        return List.of(new Subcommand("ledger", CommandGroup.USERS, 90, LedgerCommand::new));
    }

    @Override
    public void prepareAsRoot(Settings settings, ServiceAccount account) throws IOException {
        Optional<Path> password =
                settings.of(LedgerSettings.SECTION).database().flatMap(LedgerSettings.Database::passwordFile);
        if (password.isPresent()) account.grantReadAccess(password.get());
    }

    @Override
    public void addCalls(NodeProtocol protocol) {
        UsageCalls.addTo(protocol);
    }

    @Override
    public Startup open(NodeContext node) throws IOException {
        if (node.identity.isPresent()) UsageLedger.moveCopyAside(node.settings, node.identity.get());
        Extensions extensions = node.extensions;
        extensions.provide(
                Prices.class, node.settings.of(LedgerSettings.SECTION).prices());
        return new Startup() {
            @Override
            public void attach(SessionServices sessions) throws IOException {
                UsageLedger ledger = node.closer.add(new UsageLedger(
                        node.settings,
                        sessions.agent,
                        node.users.directory,
                        sessions.metrics,
                        sessions.openedAt,
                        node.time));
                extensions.provide(UsageLedger.class, ledger);
                extensions.provide(NodeLedger.class, ledger.sessionLedger());
                extensions.provide(LedgerSnapshots.class, ledger::copy);
                extensions.provide(AlertSource.class, ledger);
            }

            @Override
            public void start(RunningNode running) {
                UsageLedger ledger = extensions.require(UsageLedger.class);
                ClusterLedger all = new ClusterLedger(running.cluster().views, running.cluster().nodes);
                UsageReports reports = ledger.reports(all);
                extensions.provide(UsageReports.class, reports);
                extensions.provide(UsedTime.class, ledger.usedTime(all));
                extensions.provide(MachineRuns.class, ledger.machineRuns(all.withoutWaiting()));
                extensions.provide(QuotaUsage.class, reports::timeByUser);
                running.web().addPages(pages(running.web().responses));
                running.web().addTab(Tab.admin("usage", 50));
                running.web()
                        .addTab(Tab.userMenu("my-usage", 20).withPath("/usage").onlyFor(who -> !who.isAdmin()));
                running.web().addRoutes(new UsageResources(reports, node.time, ZoneId.systemDefault()).routes());
            }
        };
    }

    public static List<Routes.Row> pages(PageResponses responses) {
        return List.of(PageRoutes.page("/usage", AccessRule.PAGE, responses.reportPage("usage")));
    }

    @Override
    public void moveLedger(Path directory, Path target) throws IOException {
        LedgerStore.moveTo(directory, target);
    }

    @Override
    public void mergeLedger(Path directory, Path other) throws IOException {
        LedgerStore.merge(directory, other);
    }
}
