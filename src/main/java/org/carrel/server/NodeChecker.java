package org.carrel.server;

import java.util.List;
import java.util.stream.Stream;
import org.carrel.api.NodeCheck;
import org.carrel.cluster.trust.Role;
import org.carrel.config.Settings;
import org.carrel.config.catalog.AppCatalog;
import org.carrel.config.catalog.FrameworkLauncher;
import org.carrel.domain.text.Message;

/// Checks this node on behalf of local commands. They run as root, which never reads the cluster's shared settings.
record NodeChecker(AppServices apps) {
    NodeCheck check() {
        Settings settings = apps.configured.settings();
        String certificate = settings.http()
                .tls()
                .map(tls -> tls instanceof Settings.Tls.Automatic ? "acme" : "files")
                .orElse("none");
        List<AppCatalog.Entry> entries = settings.node().roles().contains(Role.AGENT)
                ? apps.nodeCatalog().entries()
                : List.of();
        return new NodeCheck(
                certificate,
                settings.http().hosts(),
                entries.stream().map(this::check).toList());
    }

    private NodeCheck.AppCheck check(AppCatalog.Entry entry) {
        Stream<String> packages =
                apps.kinds.missingPackages(entry.app()).stream().map(FrameworkLauncher.MissingPackages::message);
        return new NodeCheck.AppCheck(
                entry.app().id().value(),
                Stream.concat(entry.problem().map(Message::text).stream(), packages)
                        .toList(),
                apps.kinds.ignoredFields(entry.app()));
    }
}
