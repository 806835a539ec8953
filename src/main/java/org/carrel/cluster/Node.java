package org.carrel.cluster;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.carrel.base.audit.AuditLine;
import org.carrel.base.audit.AuditQuery;
import org.carrel.domain.app.AppId;
import org.carrel.domain.machine.ClockReading;
import org.carrel.domain.node.Metadata;
import org.carrel.domain.placement.PlacementCall;
import org.carrel.domain.placement.PlacementReply;
import org.carrel.domain.session.End;
import org.carrel.domain.session.HistoryQuery;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.sharing.SharingChange;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.UserId;

/// The operations of one node, which work the same whether the node is local or remote. A call may block for several
/// seconds, and throws `IOException` if the node does not respond.
public interface Node {
    /// Performs one placement step: a capacity query, a reservation, a lock or a quota check. The caller must retry
    /// if the node could not decide in time.
    PlacementReply place(PlacementCall call) throws IOException, InterruptedException;

    /// Stops a session; see [Sessions#stop].
    Optional<Session> stop(SessionId id, End reason) throws IOException, InterruptedException;

    /// Resets a session's idle time; see [Sessions#extend].
    Optional<Session> extend(SessionId id, Owner by) throws IOException, InterruptedException;

    /// Changes a session's participants; see [Sessions#share].
    SharingAnswer share(SessionId id, UserId by, SharingChange change) throws IOException, InterruptedException;

    /// Gives a session its user's access token from the identity provider, if the session uses such tokens.
    /// @param token the token, or an empty string to remove it
    void accessToken(SessionId id, String token) throws IOException, InterruptedException;

    /// Returns the last lines of a session's log; see [Sessions#log].
    List<String> log(SessionId id, int lines) throws IOException, InterruptedException;

    /// Gives access to the files that the node's sessions wrote in their working copies. If the node's Carrel
    /// version does not support working copies, calls on the result fail.
    WrittenFiles writtenFiles() throws IOException;

    /// Returns some of the app's files that have changed since a running session on the node made its working copy.
    /// COMPAT(0.10.0): The call fails on Carrel 0.10.0 and earlier.
    List<String> changedOriginals(AppId app) throws IOException, InterruptedException;

    /// Starts or stops draining the node. Existing sessions keep running.
    void drain(boolean on) throws IOException, InterruptedException;

    /// Changes the node's metadata atomically. The change is on the node's disk when this method returns.
    /// @return the complete metadata after the change
    /// @throws IllegalArgumentException if there would be too many entries
    Metadata change(Metadata.Change change) throws IOException, InterruptedException;

    /// Returns the actual status of a service on the node. The desired state is stored in the metadata.
    /// @param from the first line of installation output to return, starting at 0
    ServiceStatus service(AppId app, long from) throws IOException, InterruptedException;

    /// Returns the node's ended sessions, most recently ended first.
    List<Session> history(HistoryQuery query) throws IOException, InterruptedException;

    /// Returns entries from the node's audit log, newest first.
    /// @throws IOException if the node does not respond or its version does not support this call
    List<AuditLine> audit(AuditQuery query) throws IOException, InterruptedException;

    /// Returns a summary of the node's users file.
    /// @param known the digest of the caller's own users file. If both files have this digest, the summary lists no
    ///     users
    FileUsers fileUsers(String known) throws IOException, InterruptedException;

    /// Returns a message for administrators. The message names the user's system account on the node, or explains
    /// why the user has none.
    String account(UserId user) throws IOException, InterruptedException;

    /// @throws IOException also if the node runs a version that does not report its clock
    ClockReading clock() throws IOException, InterruptedException;

    /// Returns the node's implementation of an interface that a feature defines.
    /// @throws IOException also if the node does not offer the interface, or is still starting
    <T> T api(Class<T> type) throws IOException;
}
