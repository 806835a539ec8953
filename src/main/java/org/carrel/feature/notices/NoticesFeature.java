package org.carrel.feature.notices;

import java.io.IOException;
import org.carrel.cluster.rpc.NodeProtocol;
import org.carrel.cluster.store.ReplicatedMap;
import org.carrel.server.Feature;
import org.carrel.server.NodeContext;

/// Shows a banner to all users. A notice comes from the settings or from an administrator.
public final class NoticesFeature implements Feature {
    @Override
    public void addCalls(NodeProtocol protocol) {
        protocol.add(LegacyNotice.CALL);
    }

    @Override
    public Startup open(NodeContext node) throws IOException {
        ReplicatedMap<Announcement> records = node.store.map(Announcement.TYPE);
        node.legacy.add(new LegacyNotice(node.store, records));
        NoticeBoard notices = new NoticeBoard(records, node.apps.configured::notices, node.time);
        node.extensions.provide(Notices.class, notices);
        return running -> running.web().addRoutes(new NoticeResources(notices, node.audit).routes());
    }
}
