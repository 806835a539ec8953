package org.carrel.session.access;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.UserPrincipal;
import java.util.Optional;
import jdk.net.ExtendedSocketOptions;
import org.carrel.domain.machine.Endpoint;

/// The only system user who may listen on a session's Unix socket. This user is normally the owner of the socket's
/// directory.
///
/// A session's user can put anything in that directory, including a link to another user's socket. The directory's
/// owner is reliable, however: sessions cannot write to the parent directory, and only root can change the owner.
/// Carrel therefore connects first, and then compares the listening user with the directory's owner.
///
/// There are two exceptions:
///
/// - If only root can write to the directory, the socket belongs to a system service, and Carrel does not check it.
/// - If root owns the socket file, and the file is neither a symbolic nor a hard link, the listener must be root.
///   RStudio Server keeps such a socket in a directory that its own system account owns.
///
/// If all sessions share one user ID, the check only shows that no other system user is listening.
///
/// Source: unix(7). `SO_PEERCRED` returns the credentials at the time of `listen`.
/// @param uid the numeric user ID
/// @param user the same user as a JDK principal
public record SocketOwner(int uid, UserPrincipal user) {
    /// The file type bits of `st_mode`. Source: inode(7).
    private static final int TYPE = 0170000;

    private static final int SOCKET = 0140000;

    /// Returns the system user who must be listening at the endpoint. The result is empty for a TCP port, because
    /// the launcher checks ports. It is also empty if only root can write to the socket's directory.
    /// @throws IOException if the socket's directory no longer exists; no listener is then legitimate
    public static Optional<SocketOwner> of(Endpoint endpoint) throws IOException {
        return switch (endpoint) {
            case Endpoint.Tcp tcp -> Optional.empty();
            case Endpoint.Unix(var path) -> of(Path.of(path));
        };
    }

    private static Optional<SocketOwner> of(Path socket) throws IOException {
        Path directory = socket.resolveSibling(".").normalize();
        if (attribute(directory, "uid") == 0 && (attribute(directory, "mode") & 022) == 0) return Optional.empty();
        return Optional.of(isRootSocket(socket) ? ownerOf(socket) : ownerOf(directory));
    }

    private static SocketOwner ownerOf(Path path) throws IOException {
        return new SocketOwner(attribute(path, "uid"), Files.getOwner(path, LinkOption.NOFOLLOW_LINKS));
    }

    private static int attribute(Path path, String name) throws IOException {
        return (int) Files.getAttribute(path, "unix:" + name, LinkOption.NOFOLLOW_LINKS);
    }

    private static boolean isRootSocket(Path socket) throws IOException {
        try {
            return attribute(socket, "uid") == 0
                    && (attribute(socket, "mode") & TYPE) == SOCKET
                    && attribute(socket, "nlink") == 1;
        } catch (NoSuchFileException notYet) {
            return false;
        }
    }

    /// Verifies who listens at the other end of a connection. Call this method before sending any data.
    /// @throws ForeignSocketException if an unexpected user is listening
    /// @throws IOException if the user cannot be determined
    private static void check(Endpoint endpoint, SocketChannel connected) throws IOException {
        Optional<SocketOwner> owner = of(endpoint);
        if (owner.isEmpty()) return;
        UserPrincipal peer =
                connected.getOption(ExtendedSocketOptions.SO_PEERCRED).user();
        if (!peer.equals(owner.get().user()))
            throw new ForeignSocketException("the socket belongs to another user (owner: " + peer.getName()
                    + ", expected owner: " + owner.get().user().getName() + ")");
    }

    /// Connects to a session and verifies who is listening.
    public static SocketChannel connect(Endpoint endpoint) throws IOException {
        SocketChannel channel = SocketChannel.open(
                switch (endpoint) {
                    case Endpoint.Unix(var socket) -> UnixDomainSocketAddress.of(socket);
                    case Endpoint.Tcp(var port) -> new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
                });
        try {
            // The injected headers authenticate the session's owner, so they must not be sent to another user's socket.
            check(endpoint, channel);
            return channel;
        } catch (IOException | RuntimeException failure) {
            channel.close();
            throw failure;
        }
    }
}
