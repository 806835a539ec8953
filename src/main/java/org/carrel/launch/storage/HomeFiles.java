package org.carrel.launch.storage;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;
import org.carrel.domain.user.Owner;

/// Users' home directories on this machine, taken up and put down as a whole. All of it may take as long as a disk
/// does.
public interface HomeFiles {
    /// The home as a tar archive, read with its user's own rights. Nothing is written when there is none.
    /// @throws IOException when not everything could be read; what was written is of no use then
    void pack(Owner user, OutputStream to) throws IOException, InterruptedException;

    /// The same for a backup, while the user may be working. A file that changes meanwhile is included as it was read,
    /// and is named in the log. A file that cannot be read is left out.
    /// @return a message for each file that was left out; the list is shortened if there are many
    /// @throws IOException also if the home is a symbolic link, or if it existed and is missing now
    List<String> packInUse(Owner user, OutputStream to) throws IOException, InterruptedException;

    /// Who has a home here.
    List<Owner> present() throws IOException;

    /// Makes the home anew from a tar archive: whole or not at all. What was there before is set aside.
    /// @param from when reading it throws, nothing is changed
    void unpack(Owner user, InputStream from) throws IOException, InterruptedException;

    /// Keeps the home beside the others, under a name no session is led to. Nothing when there is none.
    void setAside(Owner user) throws IOException;
}
