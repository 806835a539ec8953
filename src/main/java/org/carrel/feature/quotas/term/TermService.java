package org.carrel.feature.quotas.term;

import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import org.carrel.auth.registry.UserService;
import org.carrel.base.file.OutgoingTransfer;
import org.carrel.base.http.Feed;
import org.carrel.cluster.view.OtherNode;
import org.carrel.cluster.view.View;
import org.carrel.cluster.view.Views;
import org.carrel.domain.session.End;
import org.carrel.domain.session.Session;
import org.carrel.domain.session.SessionState;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.UserId;
import org.carrel.feature.files.api.FileEntry;
import org.carrel.session.Sessions;

/// Archives and removes one group member at a time. Every step checks again that the member may be removed.
public final class TermService implements AutoCloseable {
    /// The timeout for stopping a user's sessions, and for each later read from the disk.
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private static final End TERM_ENDED = End.Stopped.withReason("an administrator", "the term has ended");

    /// Reads users' home directories.
    public interface HomeReader {
        /// Lists the entries that are directly in the home.
        List<FileEntry> topLevel(AccountId account) throws IOException, InterruptedException;

        /// Writes the home as a tar archive.
        /// @return a message for each file that could not be read
        List<String> pack(AccountId account, OutputStream to) throws IOException, InterruptedException;
    }

    /// Revokes a group's invitation links.
    public interface InvitationLinks {
        void revoke(String group) throws IOException;
    }

    /// The services that ending a term uses.
    public record Parts(
            TermMembers members,
            UserService users,
            InvitationLinks invitations,
            FileEraser eraser,
            HomeReader homes,
            Views views,
            Sessions sessions,
            BooleanSupplier hasEngineApps,
            InstantSource time) {}

    private final Parts parts;

    /// Only one archive is open at a time, so a command that was interrupted leaves at most one behind.
    private volatile Optional<MemberArchive> current = Optional.empty();

    public TermService(Parts parts) {
        this.parts = parts;
    }

    /// Removing a user would leave the user's volume or cluster home behind, although the command promises to
    /// delete it.
    void requireNoEngine() throws IOException {
        if (parts.hasEngineApps().getAsBoolean())
            throw new IOException("Carrel cannot archive or delete files on Kubernetes or Slurm. Remove the users"
                    + " with `carrel user remove`, and delete their files with the cluster's own tools");
    }

    TermPreview preview(TermSelection selection) {
        View view = parts.views().current();
        Set<String> unreachable = new TreeSet<>(view.absentNames());
        for (OtherNode node : view.others().values())
            if (node.state() == OtherNode.State.UNREACHABLE)
                unreachable.add(node.name().value());
        return new TermPreview(parts.members().of(selection), List.copyOf(unreachable));
    }

    /// Disables the user and stops the user's sessions, so that no work is saved after the archive has been made.
    UserId startArchive(TermSelection selection, AccountId account) throws IOException, InterruptedException {
        TermMember member = parts.members().requireSelected(selection, account);
        UserId user = new UserId(member.user());
        parts.users().disable(user);
        replace(Optional.of(new MemberArchive(
                member, parts.time().instant(), parts.homes(), TIMEOUT.multipliedBy(2), () -> stopSessions(user))));
        return user;
    }

    private void stopSessions(UserId user) throws IOException, InterruptedException {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        try (Feed<View> changes = parts.views().follow(user)) {
            while (true) {
                List<Session> running = parts.views().current().table().ofOwner(user).values().stream()
                        .filter(session -> !(session.state() instanceof SessionState.Ended))
                        .toList();
                if (running.isEmpty()) return;
                if (System.nanoTime() - deadline > 0)
                    throw new IOException(
                            "could not stop a session on " + running.getFirst().node());
                for (Session session : running)
                    if (!(session.state() instanceof SessionState.Draining))
                        parts.sessions().stop(session.id(), TERM_ENDED);
                changes.next(Duration.ofSeconds(1));
            }
        }
    }

    OutgoingTransfer.Chunk chunk(AccountId account, long number) throws IOException, InterruptedException {
        return archiveOf(account).chunk(number);
    }

    private MemberArchive archiveOf(AccountId account) throws IOException {
        return current.filter(archive -> archive.account().equals(account))
                .orElseThrow(() -> new IOException("the archive was canceled by a restart or by another command"));
    }

    /// Removes the user, and has all nodes delete the user's files.
    /// @param isArchived whether the caller relies on an archive. The user must then still be disabled, and only
    ///     the copies that the archive includes are deleted
    UserId remove(TermSelection selection, AccountId account, boolean isArchived)
            throws IOException, InterruptedException {
        TermMember member = parts.members().requireSelected(selection, account);
        UserId user = new UserId(member.user());
        if (isArchived && parts.users().account(user).isPresent())
            throw new IOException(user + " was enabled again, so the archive may be out of date");
        Optional<ArchivedHome> archived = isArchived ? archiveOf(account).confirm(member) : Optional.empty();
        // This comes first, because each removal frees a place on the group's links.
        parts.invitations().revoke(selection.group());
        if (!(parts.users().remove(user) instanceof UserService.Outcome.Done))
            throw new IOException("could not remove " + user + "; run the command again");
        if (!isArchived) parts.eraser().requestAll(account);
        else if (archived.isPresent()) parts.eraser().requestArchived(account, archived.get());
        return user;
    }

    private synchronized void replace(Optional<MemberArchive> next) {
        current.ifPresent(MemberArchive::close);
        current = next;
    }

    @Override
    public void close() {
        replace(Optional.empty());
    }
}
