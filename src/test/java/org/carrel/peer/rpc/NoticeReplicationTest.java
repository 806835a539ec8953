package org.carrel.peer.rpc;

import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.cluster.trust.ClusterTrust;
import org.carrel.feature.notices.Announcement;
import org.carrel.feature.notices.Notice;
import org.carrel.feature.notices.NoticeBoard;
import org.carrel.peer.transport.ClusterKeyFixture;
import org.carrel.peer.transport.PeerCalls;
import org.carrel.peer.transport.PeerServer;
import org.carrel.peer.transport.PeerServerLimits;
import org.carrel.session.access.Admission.Verdict;
import org.carrel.support.Await;
import org.carrel.support.FakeAgent;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NoticeReplicationTest {
    @Test
    void an_announcement_replicates_to_another_gateway(@TempDir Path directory) throws Exception {
        try (PeerClusterFixture lab = new PeerClusterFixture(directory)) {
            ClusterTrust here = lab.node("here", ClusterKeyFixture.BOTH_ROLES);
            ClusterTrust there = lab.node("there", ClusterKeyFixture.BOTH_ROLES);
            NoticeBoard announcing =
                    new NoticeBoard(lab.store(here).map(Announcement.TYPE), List::of, InstantSource.system());
            NoticeBoard receiving =
                    new NoticeBoard(lab.store(there).map(Announcement.TYPE), List::of, InstantSource.system());
            FakeAgent agent = new FakeAgent(0);
            PeerServer peerServer = lab.openPeerServer(
                    here, PeerServerLimits.DEFAULT, _ -> new Verdict.Absent(), agent, lab.server(here, agent));
            lab.closeLater(new StoreReplication(
                    there.node(),
                    () -> List.of(peerServer.address()),
                    lab.closeLater(new PeerCalls(there)),
                    lab.store(there)));
            Notice notice =
                    new Notice("Maintenance at 18:00", Map.of(), Notice.Kind.INFO, Optional.empty(), Optional.empty());
            announcing.announce(Optional.of(notice));
            Await.until("it is shown", () -> receiving.shown().equals(List.of(notice)));
            announcing.announce(Optional.empty());
            Await.until("it is taken back", () -> receiving.shown().isEmpty());
        }
    }
}
