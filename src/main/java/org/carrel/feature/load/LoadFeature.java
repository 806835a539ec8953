package org.carrel.feature.load;

import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import org.carrel.base.http.Routes;
import org.carrel.domain.access.AccessRule;
import org.carrel.peer.rpc.NodeProtocol;
import org.carrel.server.Feature;
import org.carrel.server.NodeContext;
import org.carrel.server.RunningNode;
import org.carrel.server.SessionServices;
import org.carrel.server.host.StateDirectory;
import org.carrel.web.page.PageResponses;
import org.carrel.web.page.PageRoutes;
import org.carrel.web.page.Tab;

/// Keeps a week of each machine's load, and shows it to administrators (docs/adr/0075).
public final class LoadFeature implements Feature {
    static final String FILE_NAME = "week.bin";

    @Override
    public void addCalls(NodeProtocol protocol) {
        protocol.add(LoadSource.CALL);
        protocol.addClient(
                LoadSource.class,
                "load history",
                node -> query -> node.call(LoadSource.CALL, query, LoadSource.TIMEOUT));
    }

    @Override
    public Startup open(NodeContext node) {
        // The node's steady clock would stay wrong on a machine that learns the time only after Carrel has started.
        InstantSource clock = InstantSource.system();
        return new Startup() {
            /// The store opens after the agent and closes before it. The agent's lock therefore keeps the two processes
            /// of a hot restart from using the file at the same time.
            @Override
            public void attach(SessionServices sessions) {
                LoadStore store =
                        new LoadStore(StateDirectory.LOAD.in(node.settings).resolve(FILE_NAME));
                Map<Metric, Path> disks = Map.of(
                        Metric.STATE_DISK,
                        node.settings.stateDirectory(),
                        Metric.HOMES_DISK,
                        node.apps.processLauncher.homesDirectory());
                LoadRecorder recorder = node.closer.add(new LoadRecorder(store, sessions.agent, disks, clock));
                recorder.start();
                sessions.placementHandler.onGranted(new StartRecorder(store, sessions.agent, clock, node.time)::follow);
                node.extensions.provide(LoadSource.class, recorder);
            }

            @Override
            public void start(RunningNode running) {
                running.web().addPages(pages(running.web().responses));
                running.web().addTab(Tab.admin("load", 25));
                running.web()
                        .addRoutes(new LoadResources(running.cluster().views, running.cluster().nodes, clock).routes());
            }
        };
    }

    public static List<Routes.Row> pages(PageResponses responses) {
        return List.of(PageRoutes.page("/load", AccessRule.ADMIN_PAGE, responses.plainPage("load")));
    }
}
