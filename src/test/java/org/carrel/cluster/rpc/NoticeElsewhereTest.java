package org.carrel.cluster.rpc;

import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.feature.notices.Notice;
import org.carrel.cluster.transport.Door;
import org.carrel.cluster.transport.DoorLimits;
import org.carrel.cluster.transport.Lab;
import org.carrel.cluster.transport.PeerCalls;
import org.carrel.feature.notices.Announcement;
import org.carrel.feature.notices.NoticeBoard;
import org.carrel.session.access.Admission.Verdict;
import org.carrel.support.Await;
import org.carrel.support.FakeAgent;
import org.carrel.cluster.trust.Trust;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NoticeElsewhereTest {
    @Test
    void what_is_announced_at_one_gateway_is_shown_by_another(@TempDir Path directory) throws Exception {
        try (PeerLab lab = new PeerLab(directory)) {
            Trust here = lab.node("here", Lab.BOTH);
            Trust there = lab.node("there", Lab.BOTH);
            NoticeBoard announcing =
                    new NoticeBoard(lab.store(here).map(Announcement.TYPE), List::of, InstantSource.system());
            NoticeBoard hearing =
                    new NoticeBoard(lab.store(there).map(Announcement.TYPE), List::of, InstantSource.system());
            FakeAgent agent = new FakeAgent(0);
            Door door = lab.door(here, DoorLimits.DEFAULT, _ -> new Verdict.Absent(), agent, lab.server(here, agent));
            lab.keep(new StoreReplication(
                    there.node(),
                    lab.lookout(),
                    () -> List.of(door.address()),
                    lab.keep(new PeerCalls(there)),
                    lab.store(there)));
            Notice notice =
                    new Notice("Maintenance at 18:00", Map.of(), Notice.Kind.INFO, Optional.empty(), Optional.empty());
            announcing.announce(Optional.of(notice));
            Await.until("it is shown", () -> hearing.shown().equals(List.of(notice)));
            announcing.announce(Optional.empty());
            Await.until("it is taken back", () -> hearing.shown().isEmpty());
        }
    }
}
