package org.carrel.feature.files.service;

import java.io.IOException;
import java.time.Duration;
import org.carrel.domain.user.AccountId;
import org.carrel.launch.GroupFolder;
import org.carrel.peer.rpc.NodeCall;
import org.carrel.peer.rpc.NodeMessages;
import org.carrel.peer.rpc.NodeProtocol;
import org.carrel.peer.rpc.RemoteNode;

/// The calls between nodes for [NodeFiles]. Only gateways may make them, so an agent cannot read other nodes' homes.
public record RemoteNodeFiles(RemoteNode node) implements NodeFiles {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final Duration WRITE_TIMEOUT = Duration.ofSeconds(60);
    private static final Duration FINISH_TIMEOUT = Duration.ofSeconds(5);

    /// The ID of an account or an operation.
    public record Id(String id) {}

    public record Input(String id, byte[] bytes) {}

    public record Written(boolean isAccepted) {}

    public record FolderStart(NodeFiles.Start start, String folder, boolean writable) {}

    public record FolderMember(String account, String folder) {}

    public record Space(long remainingBytes) {}

    private interface Handler<Q, A> {
        A handle(NodeFiles files, Q request) throws IOException, InterruptedException;
    }

    private static final NodeCall<Id, NodeFiles.Offer> OFFER =
            call("offer", Id.class, NodeFiles.Offer.class, (files, it) -> files.offer(new AccountId(it.id())));
    private static final NodeCall<NodeFiles.Start, NodeFiles.Started> START =
            call("start", NodeFiles.Start.class, NodeFiles.Started.class, NodeFiles::start);
    private static final NodeCall<FolderStart, NodeFiles.Started> START_IN_FOLDER = call(
            "start-in-folder",
            FolderStart.class,
            NodeFiles.Started.class,
            (files, it) -> files.startInFolder(it.start(), new GroupFolder(it.folder(), it.writable())));
    private static final NodeCall<FolderMember, Space> FOLDER_SPACE = call(
            "folder-space",
            FolderMember.class,
            Space.class,
            (files, it) ->
                    new Space(files.remainingBytes(new AccountId(it.account()), new GroupFolder(it.folder(), true))));
    private static final NodeCall<Input, Written> WRITE =
            call("write", Input.class, Written.class, (files, it) -> new Written(files.write(it.id(), it.bytes())));
    private static final NodeCall<Id, NodeFiles.Output> READ =
            call("read", Id.class, NodeFiles.Output.class, (files, it) -> files.read(it.id()));
    private static final NodeCall<Id, NodeMessages.Nothing> FINISH =
            call("finish", Id.class, NodeMessages.Nothing.class, (files, it) -> {
                files.finish(it.id());
                return new NodeMessages.Nothing();
            });

    private static <Q, A> NodeCall<Q, A> call(String name, Class<Q> request, Class<A> response, Handler<Q, A> handler) {
        return new NodeCall<>(
                "/v1/files/" + name, NodeCall.GATEWAYS, NodeCall.AGENTS, request, response, (server, _, body) -> {
                    try {
                        return handler.handle(server.api(NodeFiles.class), body);
                    } catch (IOException failed) {
                        // This is not a bug: the node may store no homes, or the operation may have expired.
                        throw new IllegalArgumentException(String.valueOf(failed.getMessage()), failed);
                    }
                });
    }

    public static void addTo(NodeProtocol protocol) {
        protocol.add(OFFER, START, START_IN_FOLDER, FOLDER_SPACE, WRITE, READ, FINISH);
        protocol.addClient(NodeFiles.class, "files of users", RemoteNodeFiles::new);
    }

    @Override
    public NodeFiles.Offer offer(AccountId account) throws IOException, InterruptedException {
        return node.call(OFFER, new Id(account.value()), TIMEOUT);
    }

    @Override
    public NodeFiles.Started start(NodeFiles.Start request) throws IOException, InterruptedException {
        return node.call(START, request, TIMEOUT);
    }

    @Override
    public NodeFiles.Started startInFolder(NodeFiles.Start request, GroupFolder folder)
            throws IOException, InterruptedException {
        return node.call(START_IN_FOLDER, new FolderStart(request, folder.name(), folder.writable()), TIMEOUT);
    }

    @Override
    public long remainingBytes(AccountId member, GroupFolder folder) throws IOException, InterruptedException {
        return node.call(FOLDER_SPACE, new FolderMember(member.value(), folder.name()), WRITE_TIMEOUT)
                .remainingBytes();
    }

    @Override
    public boolean write(String id, byte[] bytes) throws IOException, InterruptedException {
        return node.call(WRITE, new Input(id, bytes), WRITE_TIMEOUT).isAccepted();
    }

    @Override
    public NodeFiles.Output read(String id) throws IOException, InterruptedException {
        return node.call(READ, new Id(id), TIMEOUT);
    }

    @Override
    public void finish(String id) throws IOException, InterruptedException {
        node.call(FINISH, new Id(id), FINISH_TIMEOUT);
    }
}
