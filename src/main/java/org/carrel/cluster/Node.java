package org.carrel.cluster;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.carrel.auth.identity.FileUsers;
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
import org.carrel.feature.backup.service.BackupDesk;
import org.carrel.feature.homes.service.HomeDesk;
import org.carrel.feature.homes.service.ReplicaDesk;
import org.carrel.feature.pools.service.Pools;
import org.carrel.feature.publishing.service.PublishDesk;
import org.carrel.feature.usage.api.Tally;
import org.carrel.feature.usage.api.UsageQuery;
import org.carrel.feature.usage.model.MachineFacts;
import org.carrel.feature.usage.model.MachinePeriods.Ran;
import org.carrel.session.ServiceStatus;
import org.carrel.session.WrittenFiles;
import org.carrel.session.agent.Connections;
import org.carrel.session.sharing.SharingAnswer;

/// What one machine can be asked, this one or another: whoever asks can't tell which. A call may block for some
/// seconds, and throws `IOException` when that machine doesn't answer.
public interface Node {
    /// One step of a placement: whether there is room, a reservation, a lock, a quota. To be asked again where it
    /// could not decide in time.
    PlacementReply place(PlacementCall call) throws IOException, InterruptedException;

    /// As in `Sessions`.
    Optional<Session> stop(SessionId id, End because) throws IOException, InterruptedException;

    /// As in `Sessions`.
    Optional<Session> extend(SessionId id, Owner by) throws IOException, InterruptedException;

    /// As in `Sessions`.
    SharingAnswer share(SessionId id, UserId by, SharingChange change) throws IOException, InterruptedException;

    /// Puts an access token of its user's provider where the session looks for it, if it does.
    /// @param token empty: there is none any more
    void accessToken(SessionId id, String token) throws IOException, InterruptedException;

    /// As in `Sessions`.
    List<String> log(SessionId id, int lines) throws IOException, InterruptedException;

    /// Its calls fail if the node runs a version without working copies.
    WrittenFiles writtenFiles() throws IOException;

    /// No new sessions there, or again some; the present ones go on.
    void drain(boolean on) throws IOException, InterruptedException;

    /// A change is made as a whole and is on that machine's disk when this returns.
    /// @return all of it, as it is then
    /// @throws IllegalArgumentException when there would be too many entries
    Metadata change(Metadata.Change change) throws IOException, InterruptedException;

    /// How a service stands there. What is to run where stands in the metadata.
    /// @param from which line of what its installation says is wanted first; 0 at the beginning
    ServiceStatus service(AppId app, long from) throws IOException, InterruptedException;

    /// Its own sessions that have ended, the newest end first.
    List<Session> history(HistoryQuery query) throws IOException, InterruptedException;

    /// Of its own audit log, the newest first.
    /// @throws IOException also when it is of a version that doesn't tell them
    List<AuditLine> audit(AuditQuery query) throws IOException, InterruptedException;

    /// Whom its own users file names.
    /// @param known digest of such a file; of the same one no users are told
    FileUsers fileUsers(String known) throws IOException, InterruptedException;

    /// As which account of that machine somebody's sessions would run, or why as none.
    /// @return words for administrators
    String account(UserId user) throws IOException, InterruptedException;

    /// @throws IOException also if the node runs a version that does not report its clock
    ClockReading clock() throws IOException, InterruptedException;

    /// Returns the node's implementation of an interface that a feature defines.
/// @throws IOException also if the node does not offer the interface, or is still starting
<T> T api(Class<T> type) throws IOException;
}
