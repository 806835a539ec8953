package org.carrel.session.access;

import java.io.IOException;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.UserPrincipal;
import java.util.Optional;
import jdk.net.ExtendedSocketOptions;
import org.carrel.domain.machine.Endpoint;

/// Who alone may listen behind a session's unix socket: the owner of the directory it is in. The session's user may put
/// anything in that directory, a link to somebody else's socket too; but the directory itself is made by the launcher,
/// in one where sessions can't write, and nobody but root can give it away. So what is compared is who listens, after
/// connecting, however the way led there.
///
/// In a directory of root's where nobody else writes, a server of the system listens, as whoever root lets it be: then
/// there is nothing to compare. Elsewhere a socket of root's can be there too, and then root listens: RStudio Server
/// has one in a directory of its own account. Nobody else can make one; what could lead to one of another place, a link
/// of either sort, doesn't count.
///
/// Where all sessions have one uid this tells nothing more than that no other user of the machine listens.
/// Source: unix(7), `SO_PEERCRED`: of a listening socket, the credentials at the time of `listen`.
///
/// @param uid  as the kernel numbers it
/// @param user the same, as the JDK names it
public record SocketOwner(int uid, UserPrincipal user) {
    /// of `st_mode`, inode(7)
    private static final int TYPE = 0170000;

    private static final int SOCKET = 0140000;

    /// @return empty for a port: whose that is, a launcher tells; and for a socket that only root can have put there
    /// @throws IOException when the directory is gone: then nobody may listen
    public static Optional<SocketOwner> of(Endpoint endpoint) throws IOException {
        return switch (endpoint) {
            case Endpoint.Tcp tcp -> Optional.empty();
            case Endpoint.Unix(var path) -> of(Path.of(path));
        };
    }

    private static Optional<SocketOwner> of(Path socket) throws IOException {
        Path directory = socket.resolveSibling(".").normalize();
        if (attribute(directory, "uid") == 0 && (attribute(directory, "mode") & 022) == 0) return Optional.empty();
        return Optional.of(isRootsOwn(socket) ? ownerOf(socket) : ownerOf(directory));
    }

    private static SocketOwner ownerOf(Path path) throws IOException {
        return new SocketOwner(attribute(path, "uid"), Files.getOwner(path, LinkOption.NOFOLLOW_LINKS));
    }

    private static int attribute(Path path, String name) throws IOException {
        return (int) Files.getAttribute(path, "unix:" + name, LinkOption.NOFOLLOW_LINKS);
    }

    private static boolean isRootsOwn(Path socket) throws IOException {
        try {
            return attribute(socket, "uid") == 0
                    && (attribute(socket, "mode") & TYPE) == SOCKET
                    && attribute(socket, "nlink") == 1;
        } catch (NoSuchFileException notYet) {
            return false;
        }
    }

    /// To be called before the first byte is sent.
    /// @throws ForeignSocketException when somebody else listens there
    /// @throws IOException            when it can't be told
    public static void check(Endpoint endpoint, SocketChannel connected) throws IOException {
        Optional<SocketOwner> owner = of(endpoint);
        if (owner.isEmpty()) return;
        UserPrincipal peer =
                connected.getOption(ExtendedSocketOptions.SO_PEERCRED).user();
        if (!peer.equals(owner.get().user()))
            throw new ForeignSocketException("the socket belongs to another user (owner: " + peer.getName()
                    + ", expected owner: " + owner.get().user().getName() + ")");
    }
}
