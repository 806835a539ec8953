package org.carrel.feature.quotas.term;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.PushbackInputStream;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.carrel.base.file.OutgoingTransfer;
import org.carrel.domain.home.HomeLabel;
import org.carrel.domain.home.Lineage;
import org.carrel.domain.user.AccountId;
import org.carrel.feature.files.api.FileEntry;
import org.carrel.launch.storage.LabelHeader;
import org.jspecify.annotations.Nullable;

/// One user's archive, from its download until the user is removed.
final class MemberArchive implements AutoCloseable {
    private static final int CHUNK_BYTES = 1 << 20;

    /// Runs in the background before the files are read.
    @FunctionalInterface
    interface Preparation {
        void run() throws IOException, InterruptedException;
    }

    private final AccountId account;
    private final @Nullable String node;
    private final Instant started;
    private final TermService.HomeReader home;
    private final OutgoingTransfer transfer;
    private volatile List<FileEntry> topLevel = List.of();
    /// Empty if the archive has no content.
    private volatile Optional<HomeLabel> label = Optional.empty();

    private volatile boolean isComplete;

    /// @param timeout the longest wait for a chunk
    MemberArchive(
            TermMember member, Instant now, TermService.HomeReader home, Duration timeout, Preparation preparation) {
        this.account = new AccountId(member.account());
        this.node = member.node();
        this.started = now;
        this.home = home;
        this.transfer = new OutgoingTransfer("term-archive", CHUNK_BYTES, timeout, to -> {
            preparation.run();
            topLevel = home.topLevel(account);
            return home.pack(account, to);
        });
    }

    AccountId account() {
        return account;
    }

    OutgoingTransfer.Chunk chunk(long number) throws IOException, InterruptedException {
        OutgoingTransfer.Chunk chunk = transfer.chunk(number);
        // The first chunks are empty if the sessions take a while to stop.
        if (label.isEmpty() && chunk.bytes().length > 0)
            label = Optional.of(LabelHeader.read(
                    new PushbackInputStream(new ByteArrayInputStream(chunk.bytes()), LabelHeader.BLOCK)));
        if (chunk.last()) isComplete = chunk.missing().isEmpty();
        return chunk;
    }

    /// Checks that the archive still has the user's files. A disabled user saves nothing, but the home can move, and a
    /// node that returns after a failover adds a folder to it.
    /// @return empty if the archive is empty, which also happens if this node has not mounted the shared homes
    Optional<ArchivedHome> confirm(TermMember current) throws IOException, InterruptedException {
        if (!isComplete) throw new IOException("the archive of " + current.user() + " is incomplete");
        if (!Objects.equals(node, current.node()) || !topLevel.equals(home.topLevel(account)))
            throw new IOException("the home directory of " + current.user() + " has changed since it was archived");
        return label.map(
                it -> new ArchivedHome(node, it.lineage().map(Lineage::text).orElse(null), started));
    }

    @Override
    public void close() {
        transfer.close();
    }
}
