package org.carrel.feature.notices;

import java.io.IOException;
import java.util.List;
import org.carrel.cli.CommandGroup;
import org.carrel.cli.Subcommand;
import org.carrel.cluster.store.ReplicatedMap;
import org.carrel.config.SettingsSection;
import org.carrel.peer.rpc.NodeProtocol;
import org.carrel.server.Feature;
import org.carrel.server.FeatureSet;
import org.carrel.server.NodeContext;
import org.carrel.web.rest.Banners;

/// Shows a banner to all users. A notice comes from the settings or from an administrator.
public final class NoticesFeature implements Feature {
    @Override
    public List<SettingsSection<?>> settings() {
        return List.of(NoticeReader.SECTION);
    }

    @Override
    public List<Subcommand> commands(FeatureSet features) {
        return List.of(new Subcommand("notice", CommandGroup.ADMINISTRATORS, 20, NoticeCommand::new));
    }

    @Override
    public void addCalls(NodeProtocol protocol) {
        protocol.add(LegacyNotice.CALL);
    }

    @Override
    public Startup open(NodeContext node) throws IOException {
        ReplicatedMap<Announcement> records = node.store.map(Announcement.TYPE);
        node.legacy.add(new LegacyNotice(node.store, records));
        NoticeBoard notices =
                new NoticeBoard(records, () -> node.apps.configured.settings().of(NoticeReader.SECTION), node.time);
        node.extensions.provide(Banners.class, notices);
        return running -> running.web().addRoutes(new NoticeResources(notices, node.audit).routes());
    }
}
