package org.carrel.feature.users;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.carrel.base.json.RequiredFields;
import org.carrel.cluster.Nodes;
import org.carrel.cluster.view.View;
import org.carrel.cluster.view.Views;
import org.carrel.domain.user.Author;
import org.carrel.domain.user.UserId;
import org.carrel.peer.rpc.NodeCall;
import org.carrel.peer.rpc.NodeProtocol;
import org.carrel.session.Authors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Lets a node that is only an agent ask the gateways for an author, because only gateways store names and addresses.
record ClusterAuthors(Views views, Nodes nodes) implements Authors {
    private static final Logger log = LoggerFactory.getLogger(ClusterAuthors.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(3);
    private static final NodeCall<Request, Response> CALL = new NodeCall<>(
            "/v1/author", NodeCall.AGENTS, NodeCall.GATEWAYS, Request.class, Response.class, (server, _, request) -> {
                Author author = server.api(Gateway.class).authorOf(new UserId(request.user()));
                return new Response(author.name(), author.email());
            });

    interface Gateway {
        Author authorOf(UserId user) throws IOException, InterruptedException;
    }

    @RequiredFields
    record Request(String user) {}

    @RequiredFields
    record Response(String name, String email) {}

    static void addTo(NodeProtocol protocol) {
        protocol.add(CALL);
        protocol.addClient(Gateway.class, "user profiles", node -> user -> {
            Response response = node.call(CALL, new Request(user.value()), TIMEOUT);
            return new Author(response.name(), response.email());
        });
    }

    /// COMPAT(0.10.0): Uses the first response, so that a failed or older gateway delays no start.
    @Override
    public Author of(UserId user) throws InterruptedException {
        View view = views.current();
        List<Callable<Author>> calls = view.others().keySet().stream()
                .filter(node -> ClusterUnusedAccounts.mayBeGateway(node, view))
                .<Callable<Author>>map(
                        node -> () -> nodes.at(node).api(Gateway.class).authorOf(user))
                .toList();
        if (calls.isEmpty()) return Author.UNKNOWN;
        ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
        try {
            return threads.invokeAny(calls, TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException failed) {
            log.info("could not fetch the name and address for Git user={} cause={}", user, failed.toString());
            return Author.UNKNOWN;
        } finally {
            threads.shutdownNow();
        }
    }
}
