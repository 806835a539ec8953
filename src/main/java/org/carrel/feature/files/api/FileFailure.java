package org.carrel.feature.files.api;

import java.io.IOException;
import org.carrel.domain.text.Message;

/// A file operation failed for a known reason. The message contains no file name.
public final class FileFailure extends IOException implements Message.Carrier {
    @SuppressWarnings("ImmutableEnumChecker") // A message copies its maps.
    public enum Reason {
        NOT_FOUND(Message.of("files.not-found", "the file or folder does not exist")),
        EXISTS(Message.of("files.exists", "a file or folder with this name already exists")),
        DENIED(Message.of("files.denied", "the permissions of the file or folder do not allow this")),
        /// For example, the path leads through a link, or a folder is read as a file.
        WRONG_TYPE(Message.of("files.wrong-type", "this is not possible with a file, folder or link of this type")),
        /// NFS keeps a deleted file under another name while it is open, so its folder cannot be deleted.
        IN_USE(Message.of(
                "files.in-use",
                "a running program still has a file in this folder open; close the file or stop the session first")),
        OVER_QUOTA(Message.of("files.over-quota", "this would exceed the disk quota; delete some files and try again")),
        DISK_FULL(Message.of("files.disk-full", "the disk is full; delete some files or ask an administrator")),
        /// The node is unreachable or busy, or the home is being moved. A later attempt may succeed.
        UNAVAILABLE(Message.of("files.unavailable", "the files are not available right now; try again in a moment")),
        UNSUPPORTED(Message.of(
                "files.unsupported",
                "Carrel cannot access files that are stored on Kubernetes or Slurm; use a session instead"));

        private final Message message;

        Reason(Message message) {
            this.message = message;
        }
    }

    private final Reason reason;
    private final transient Message message;

    public FileFailure(Reason reason) {
        this(reason, reason.message);
    }

    /// @param detail replaces the English text. Pages show the general message of the reason
    public FileFailure(Reason reason, String detail) {
        this(reason, reason.message.withText(detail));
    }

    public FileFailure(Reason reason, Message message) {
        super(message.text());
        this.reason = reason;
        this.message = message;
    }

    @Override
    public Message message() {
        return message;
    }

    public Reason reason() {
        return reason;
    }
}
