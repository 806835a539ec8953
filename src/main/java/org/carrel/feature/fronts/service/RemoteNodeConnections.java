package org.carrel.feature.fronts.service;

import java.io.IOException;
import java.time.Duration;
import org.carrel.cluster.rpc.RemoteNode;
import org.carrel.cluster.rpc.Words;
import org.carrel.session.agent.Connections;

/// Lists and ends the connections to TCP fronts on another node.
record RemoteNodeConnections(RemoteNode node) implements NodeConnections {
private static final Duration TIMEOUT = Duration.ofSeconds(5);
/// Ending a process takes several seconds if the process ignores the first signal.
private static final Duration END_TIMEOUT = Duration.ofSeconds(15);

@Override public Connections connections() throws IOException, InterruptedException { return node.ask(ConnectionCalls.CONNECTIONS, new Words.Nothing(), TIMEOUT, ConnectionWords.Answer::connections); }

@Override public boolean endConnection(long pid) throws IOException, InterruptedException { return node.call(ConnectionCalls.END_CONNECTION, new ConnectionWords.End(pid), END_TIMEOUT).found(); }
}
