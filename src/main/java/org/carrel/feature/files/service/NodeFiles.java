package org.carrel.feature.files.service;

import java.io.IOException;
import java.util.List;
import org.carrel.domain.user.AccountId;
import org.carrel.launch.GroupFolder;
import org.carrel.launch.storage.FileWorkers.Access;
import org.jspecify.annotations.Nullable;

/// One node's file operations, called locally or over a peer connection. The node only relays the bytes of a worker.
public interface NodeFiles {
    int MAX_PIECE_BYTES = 256 << 10;

    /// @param home the account's home node, as far as the responding node knows
    /// @param rank how suitable the responding node is for a new home; higher is better
    record Offer(@Nullable String home, int rank) {}

    /// @param versionMillis the time of the snapshot, for `Access.SNAPSHOT`
    /// @param isArchive whether to send the home as a tar archive instead of running a worker
    /// @param purpose the name of a [Purpose]. COMPAT(0.10.0): Carrel 0.10.0 does not send it
    record Start(
            String account,
            Access access,
            long versionMillis,
            boolean isArchive,
            @Nullable String purpose) {
        boolean isFor(Purpose wanted) {
            return wanted.name().equals(purpose);
        }
    }

    /// Operations with different purposes do not wait for each other.
    enum Purpose {
        TRANSFER,
        LISTING,
        DEADLINE
    }

    /// Either the ID of the new operation, or the reason why it cannot start now.
    /// @param retryOn the node to ask again, if the home is moving or has moved. The operation then exists, but
    ///     only
    ///     reports that failure, as Carrel 0.17.0 expects. COMPAT(0.17.0)
    record Started(
            @Nullable String id,
            @Nullable String refusal,
            @Nullable String retryOn) {
        static Started refused(String reason) {
            return new Started(null, reason, null);
        }
    }

    /// @param bytes empty if there was no output for a few seconds
    /// @param failure a message, if the output has ended because of an error on the node
    /// @param unreadable the files that a finished archive lacks
    record Output(byte[] bytes, boolean isEnd, @Nullable String failure, List<String> unreadable) {}

    Offer offer(AccountId account) throws IOException, InterruptedException;

    Started start(Start request) throws IOException, InterruptedException;

    /// COMPAT(0.10.0): This is a call of its own, because Carrel 0.10.0 would ignore a new field and change the home
    /// instead.
    Started startInFolder(Start request, GroupFolder folder) throws IOException, InterruptedException;

    /// Returns the rest of a group folder's quota. Only the folder's node can measure the folder.
    long remainingBytes(AccountId member, GroupFolder folder) throws IOException, InterruptedException;

    /// @return false if the worker has ended, in which case its output gives the reason
    boolean write(String id, byte[] bytes) throws IOException, InterruptedException;

    Output read(String id) throws IOException, InterruptedException;

    /// Releases an operation, and cancels it if it is still running.
    void finish(String id) throws IOException, InterruptedException;
}
