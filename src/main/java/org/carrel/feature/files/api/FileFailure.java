package org.carrel.feature.files.api;

import java.io.IOException;

/// A file operation failed for a known reason. The message contains no file name.
public final class FileFailure extends IOException {
    public enum Reason {
        NOT_FOUND("the file or folder does not exist"),
        EXISTS("a file or folder with this name already exists"),
        DENIED("the permissions of the file or folder do not allow this"),
        /// For example, the path leads through a link, or a folder is read as a file.
        WRONG_TYPE("this is not possible with a file, folder or link of this type"),
        /// NFS keeps a deleted file under another name while it is open, so its folder cannot be deleted.
        IN_USE("a running program still has a file in this folder open; close the file or stop the session first"),
        OVER_QUOTA("this would exceed the disk quota; delete some files and try again"),
        DISK_FULL("the disk is full; delete some files or ask an administrator"),
        /// The node is unreachable or busy, or the home is being moved. A later attempt may succeed.
        UNAVAILABLE("the files are not available right now; try again in a moment"),
        UNSUPPORTED("Carrel cannot access files that are stored on Kubernetes or Slurm; use a session instead");

        private final String message;

        Reason(String message) {
            this.message = message;
        }
    }

    private final Reason reason;

    public FileFailure(Reason reason) {
        this(reason, reason.message);
    }

    public FileFailure(Reason reason, String message) {
        super(message);
        this.reason = reason;
    }

    public Reason reason() {
        return reason;
    }
}
