package org.carrel.tools.demo;

import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import org.carrel.api.ApiProtocol;
import org.carrel.base.http.Answer;
import org.carrel.domain.access.AccessRule;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.Owner;
import org.carrel.tools.demo.DemoCluster.LiveSession;
import org.carrel.tools.demo.DemoInfo.DemoNodeInfo;
import org.carrel.tools.demo.NodeControls.State;
import org.carrel.web.rest.ApiCall;
import org.carrel.web.rest.Route;

/// Provides the REST endpoints of the demo's card. Every user of the demo may call them, because all of them have the
/// administrator's password anyway.
record DemoResources(DemoNode first, DemoCluster cluster, DemoClass students, NodeControls controls) {
    private static final String DEMO = ApiProtocol.ROOT + "/demo";
    private static final String STATE = "the response contains the state of the demo";
    private static final String NOT_A_CHILD = "the demo has not started a node with this name";
    private static final String NOT_A_NODE = "the demo has no node with this name";

    List<Route> routes() {
        return List.of(
                Route.get(DEMO, "getDemo", "Get the state of the demo's class and nodes")
                        .requires(AccessRule.USE)
                        .answers(200, DemoInfo.class, STATE)
                        .handledBy(call -> ApiCall.json(200, info(call))),
                Route.post(DEMO + "/class", "startDemoClass", "Start the class's sessions, unless they are running")
                        .requires(AccessRule.USE)
                        .answers(202, DemoInfo.class, STATE)
                        .fails(409, "the machine has no room for a class")
                        .handledBy(call -> answer(call, students.arrive())),
                Route.delete(DEMO + "/class", "stopDemoClass", "Stop the class's sessions")
                        .requires(AccessRule.USE)
                        .answers(202, DemoInfo.class, STATE)
                        .fails(409, "the class is still arriving")
                        .handledBy(call -> answer(call, students.leave())),
                Route.post(DEMO + "/nodes/{name}/stop", "stopDemoNode", "Kill a node once ada's files have a replica")
                        .requires(AccessRule.USE)
                        .answers(202, DemoInfo.class, STATE)
                        .fails(404, NOT_A_CHILD)
                        .fails(409, "the node is the first one, another node is down, or rsync is missing")
                        .handledBy(call -> answer(call, controls.stop(child(call)))),
                Route.post(DEMO + "/nodes/{name}/start", "startDemoNode", "Bring a stopped node back")
                        .requires(AccessRule.USE)
                        .answers(202, DemoInfo.class, STATE)
                        .fails(404, NOT_A_CHILD)
                        .fails(409, "the node is the first one")
                        .handledBy(this::bringBack),
                Route.post(DEMO + "/nodes/{name}/drain", "drainDemoNode", "Drain a node, so that ada's home can move")
                        .requires(AccessRule.USE)
                        .answers(202, DemoInfo.class, STATE)
                        .fails(404, NOT_A_NODE)
                        .fails(409, "rsync is missing")
                        .handledBy(call -> answer(call, controls.drain(nodeName(call)))),
                Route.post(DEMO + "/nodes/{name}/undrain", "undrainDemoNode", "Let a node accept new sessions again")
                        .requires(AccessRule.USE)
                        .answers(202, DemoInfo.class, STATE)
                        .fails(404, NOT_A_NODE)
                        .handledBy(this::undrain));
    }

    private Answer undrain(ApiCall call) throws IOException {
        cluster.setDraining(nodeName(call), false);
        return answer(call, Optional.empty());
    }

    private String nodeName(ApiCall call) {
        String name = call.pathParameter("name");
        if (nodeNames().noneMatch(name::equals)) throw call.refuse(404, NOT_A_NODE);
        return name;
    }

    private Stream<String> nodeNames() {
        return Stream.concat(Stream.of(first), first.others().stream()).map(DemoNode::name);
    }

    private Answer bringBack(ApiCall call) throws IOException {
        controls.bringBack(child(call));
        return answer(call, Optional.empty());
    }

    private SupervisedNode child(ApiCall call) {
        String name = call.pathParameter("name");
        if (name.equals(first.name()))
            throw call.refuse(409, "the first node serves the portal and runs until you press Ctrl-C");
        return controls.child(name).orElseThrow(() -> call.refuse(404, NOT_A_CHILD));
    }

    private Answer answer(ApiCall call, Optional<Message> refusal) {
        if (refusal.isPresent()) throw call.refuse(409, refusal.get());
        return ApiCall.json(202, info(call));
    }

    private DemoInfo info(ApiCall call) {
        List<LiveSession> sessions = cluster.sessions();
        return new DemoInfo(
                cluster.editor().orElse(null),
                cluster.classApp(),
                students.sessions().size(),
                students.isArriving(),
                students.problem().orElse(null),
                nodeNames()
                        .map(name -> nodeInfo(name, sessions, call.caller().user()))
                        .toList(),
                controls.problem().orElse(null));
    }

    private DemoNodeInfo nodeInfo(String name, List<LiveSession> sessions, Owner caller) {
        Optional<SupervisedNode> child = controls.child(name);
        State state = child.map(controls::stateOf).orElseGet(() -> cluster.isUp(name) ? State.UP : State.STOPPED);
        List<LiveSession> here =
                sessions.stream().filter(it -> it.node().equals(name)).toList();
        return new DemoNodeInfo(
                name,
                state.name().toLowerCase(Locale.ROOT),
                cluster.isUnreachable(name),
                cluster.isDraining(name),
                child.isPresent(),
                here.size(),
                cluster.homeOf(DemoUsers.ADA).equals(Optional.of(name)),
                here.stream().anyMatch(it -> it.owner().equals(caller)));
    }
}
