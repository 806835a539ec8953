package org.carrel.launch.storage;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;
import org.carrel.domain.user.Owner;

/// Packs and unpacks whole home directories on this node. If the disk hangs, any method may block until the disk
/// responds.
public interface HomeFiles {
    /// Writes the home as a tar archive, reading it with its user's permissions. Writes nothing if the user has no
    /// home.
    /// @throws IOException if any file could not be read, in which case the output is unusable
    void pack(Owner user, OutputStream to) throws IOException, InterruptedException;

    /// Packs a home directory for a backup, while the user may be working in it. If a file changes while it is
    /// being read, the archive contains the bytes that were read, and the log names the file. Unreadable files are
    /// omitted.
    /// @return a message for each omitted file. A long list is shortened.
    /// @throws IOException if packing fails, if the home is a symbolic link, or if the home has disappeared
    List<String> packInUse(Owner user, OutputStream to) throws IOException, InterruptedException;

    /// Returns the users who have a home on this node.
    List<Owner> present() throws IOException;

    /// Atomically replaces the home with the content of a tar archive. The previous directory is set aside.
    /// @param from the archive; if reading it fails, nothing is changed
    void unpack(Owner user, InputStream from) throws IOException, InterruptedException;

    /// Renames the home, so that it is kept but no session uses it. Does nothing if the user has no home.
    /// @param isRedundant whether all of its files are in the user's new home, as after a move
    void setAside(Owner user, boolean isRedundant) throws IOException;
}
