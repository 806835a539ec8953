package org.carrel.feature.compat;

import java.io.IOException;
import java.util.List;
import org.carrel.cluster.view.Views;
import org.carrel.config.Settings;
import org.carrel.config.SettingsSection;
import org.carrel.domain.route.Addresses;
import org.carrel.feature.compat.maat.MaatPort;
import org.carrel.feature.compat.picluster.PiClusterApi;
import org.carrel.feature.compat.picluster.PiClusterNodes;
import org.carrel.feature.compat.picluster.PiClusterResponseFormat;
import org.carrel.feature.compat.shinyproxy.ShinyProxyApi;
import org.carrel.feature.compat.shinyproxy.ShinyProxySessionExtras;
import org.carrel.peer.membership.Membership;
import org.carrel.server.Feature;
import org.carrel.server.NodeContext;
import org.carrel.server.SettingsMapping;
import org.carrel.session.SessionExtras;
import org.carrel.web.page.LinkCompatibility;

/// Serves the APIs of ShinyProxy, Maât and the Raspberry Pi cluster, so that their clients keep working.
public final class CompatibilityFeature implements Feature {
    @Override
    public List<SettingsSection<?>> settings() {
        return List.of(CompatibilitySettings.SECTION);
    }

    @Override
    public Startup open(NodeContext node) {
        CompatibilitySettings settings = node.settings.of(CompatibilitySettings.SECTION);

        if (settings.shinyProxy())
            node.extensions.provide(SessionExtras.class, new ShinyProxySessionExtras(node.users.directory::groupsOf));
        node.extensions.provide(
                LinkCompatibility.class, new LinkCompatibility(settings.defaultUrl(), settings.shinyProxy()));
        return running -> {
            Views views = running.cluster().views;
            if (settings.maat().isPresent()) {
                Addresses addresses = new SettingsMapping(node.settings).addresses();
                node.closer.add(MaatPort.open(
                        settings.maat().get(),
                        () -> addresses,
                        node.apps.processLauncher.watch(node.time),
                        running.sessions().metrics,
                        node.time));
            }
            PiClusterApi piCluster = new PiClusterApi(
                    new PiClusterNodes(views, () -> clusterAddress(node.settings)),
                    running.sessions().agent,
                    node.audit,
                    settings.piCluster().originalFormat()
                            ? PiClusterResponseFormat.ORIGINAL
                            : PiClusterResponseFormat.CARREL,
                    () -> node.revisions
                            .appliedSinceStart()
                            .orElse(node.settings)
                            .of(CompatibilitySettings.SECTION)
                            .piCluster()
                            .trustedNetworks(node.apps.configured.outdated()));
            running.web().addCompatibilityApi(PiClusterApi::handles, _ -> piCluster);
            if (settings.shinyProxy())
                running.web().addCompatibilityApi(ShinyProxyApi::handles, api -> new ShinyProxyApi(api, views));
        };
    }

    private static String clusterAddress(Settings settings) {
        try {
            return Membership.address(settings.cluster()).getHostAddress();
        } catch (IOException none) {
            return "127.0.0.1"; // This is a single node without a network.
        }
    }
}
