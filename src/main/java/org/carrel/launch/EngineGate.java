package org.carrel.launch;

import static org.carrel.domain.Require.require;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.io.JsonStringEncoder;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.carrel.domain.session.SessionId;

/// Stands before a container engine, which does whatever it is asked to as root, and lets through only what sessions
/// need (docs/adr/0033). One request for each connection. What passes is written anew from what was understood, so that
/// nothing can hide in it: of the head only method, path and the registry's login; of a container only what `Contained`
/// has. Containers that aren't ours can't be named here.
public final class EngineGate {
    /// Where the engine lists ours.
    public static final String LIST =
            "/containers/json?all=1&filters=%7B%22label%22%3A%5B%22" + Contained.SESSION + "%22%5D%7D";

    private static final String OURS = "/containers/carrel-[a-z2-7]{" + SessionId.LENGTH + "}";
    private static final String IMAGE = "[A-Za-z0-9][A-Za-z0-9_./:@-]{0,300}";
    private static final List<Pattern> MAY_PASS = List.of(
            Pattern.compile("GET /version"),
            Pattern.compile("GET /images/" + IMAGE + "/json"),
            Pattern.compile("POST /images/create\\?fromImage=" + IMAGE + "(&tag=" + IMAGE + ")?"),
            Pattern.compile(Pattern.quote("GET " + LIST)),
            Pattern.compile("GET " + OURS
                    + "/(json|archive\\?path=/etc/(passwd|group)|logs\\?[a-z0-9.=&]*|stats\\?[a-z0-9=&-]*)"),
            Pattern.compile("POST " + OURS + "/(start|kill\\?signal=SIG[A-Z0-9]{1,8})"),
            Pattern.compile("DELETE " + OURS + "\\?force=1&v=1"));
    private static final Pattern CREATE = Pattern.compile("POST /containers/create\\?name=(carrel-[a-z2-7]{16})");
    private static final Pattern LOGIN = Pattern.compile("(?i)X-Registry-Auth: [A-Za-z0-9+/=_-]{1,8000}");

    private static final int HEAD_MOST = 16 * 1024;
    private static final int BODY_MOST = 1024 * 1024;

    /// Made for the first container: each start asks for the list, and a mapper is half of what the starter loads.
    private static final class Mapper {
        static final ObjectMapper JSON = new ObjectMapper();
    }

    /// How the engine is reached.
    @FunctionalInterface
    public interface Engine {
        SocketChannel open() throws IOException;
    }

    private EngineGate() {}

    /// @param socket the engine's
    public static SocketChannel open(Path socket) throws IOException {
        SocketChannel channel = SocketChannel.open(StandardProtocolFamily.UNIX);
        try {
            channel.connect(UnixDomainSocketAddress.of(socket));
            return channel;
        } catch (IOException | RuntimeException gone) {
            channel.close();
            throw gone;
        }
    }

    /// Reads a request, and passes it on with its answer, or answers itself: with 403 what sessions don't need,
    /// with 503 what no engine hears.
    /// @param engine its socket
    /// @param uids   of Carrel's own, as whom containers may run
    /// @param persons whether one may run as the account of the machine that it names
    /// @param heard  told of every sign of life
    public static void pass(
            SocketChannel asker, Path engine, IntPredicate uids, Predicate<Contained> persons, Runnable heard)
            throws IOException {
        byte[] request;
        try {
            request = checked(asker, engine, uids, persons);
        } catch (IllegalArgumentException | JsonProcessingException refused) {
            answer(
                    asker,
                    "403 Forbidden",
                    "Carrel blocked this request to the container engine: " + refused.getMessage());
            return;
        }
        SocketChannel there;
        try {
            there = open(engine);
        } catch (IOException silent) {
            answer(asker, "503 Service Unavailable", silence(silent));
            return;
        }
        try (there) {
            write(there, request);
            ByteBuffer buffer = ByteBuffer.allocate(32 * 1024);
            while (there.read(buffer) >= 0) {
                heard.run();
                buffer.flip();
                while (buffer.hasRemaining()) asker.write(buffer);
                buffer.clear();
            }
        }
    }

    /// Why an engine can't be reached, with the next step.
    public static String silence(IOException cause) {
        String why = String.valueOf(cause.getMessage());
        return why.contains("Permission denied")
                ? "Carrel has no permission to open the Docker socket; start Carrel"
                        + " as root, or add Carrel's system user to the `docker` group"
                : "the container engine is unreachable (" + why + "); install the `docker.io` package, or set"
                        + " node.docker.socket to the path of the engine's socket";
    }

    private static void answer(SocketChannel asker, String status, String message) throws IOException {
        byte[] body = ("{\"message\":\""
                        + new String(JsonStringEncoder.getInstance().quoteAsString(message)) + "\"}")
                .getBytes(StandardCharsets.UTF_8);
        write(asker, head("HTTP/1.1 " + status, "Content-Length: " + body.length));
        write(asker, body);
    }

    private static byte[] checked(SocketChannel asker, Path engine, IntPredicate uids, Predicate<Contained> persons)
            throws IOException {
        List<String> lines = readHead(asker).lines().toList();
        String[] first = lines.getFirst().split(" ");
        require(first.length == 3, "invalid HTTP request line");
        String wanted = first[0] + " " + first[1];
        Matcher create = CREATE.matcher(wanted);
        if (create.matches()) {
            Contained contained = Contained.of(Mapper.JSON.readTree(readBody(asker, lines)));
            require(
                    Contained.name(contained.id()).equals(create.group(1)),
                    "the container name does not match the session ID");
            if (!persons.test(contained)) {
                require(
                        uids.test(contained.uid()),
                        "uid " + contained.uid() + " is not one of the uids that Carrel uses for sessions");
                // another group's members may do more: docker's are root
                require(
                        contained.gid() == contained.uid() && contained.groups().isEmpty(),
                        "gid " + contained.gid() + " is not the session user's own group");
            }
            for (Contained.Mount mount : contained.mounts()) {
                requireReachable(mount.source(), contained);
                // whoever may write to it is root on the machine
                require(
                        !Files.exists(engine) || !engine.toRealPath().startsWith(mount.source()),
                        "a volume must not contain the Docker socket: " + mount.source());
            }
            byte[] body = Mapper.JSON.writeValueAsBytes(withOwnRights(contained).json());
            return joined(
                    head(wanted + " HTTP/1.1", "Content-Type: application/json", "Content-Length: " + body.length),
                    body);
        }
        require(!wanted.contains("..") && !wanted.contains("//"), "the request path must not contain \"..\" or \"//\"");
        require(
                MAY_PASS.stream().anyMatch(may -> may.matcher(wanted).matches()),
                "sessions are not allowed to make this container engine request: " + wanted);
        Optional<String> login =
                lines.stream().filter(line -> LOGIN.matcher(line).matches()).findFirst();
        return head(wanted + " HTTP/1.1", "Content-Length: 0", login.orElse("Accept: */*"));
    }

    /// Writable is only what its user may write to. The engine itself is root, and makes a missing place for one mount
    /// within another: that would be on the machine.
    private static Contained withOwnRights(Contained contained) throws IOException {
        List<Contained.Mount> mounts = new ArrayList<>();
        for (Contained.Mount mount : contained.mounts()) {
            boolean readOnly = mount.readOnly() || !mayWrite(contained, Path.of(mount.source()));
            mounts.add(new Contained.Mount(mount.source(), mount.target(), readOnly));
        }
        return contained.with(mounts);
    }

    private static boolean mayWrite(Contained user, Path path) throws IOException {
        int mode = number(path, "mode");
        if (number(path, "uid") == user.uid()) return (mode & 0200) != 0;
        return (mode & (isIn(user, number(path, "gid")) ? 020 : 02)) != 0;
    }

    private static boolean isIn(Contained user, int group) {
        return group == user.gid() || user.groups().contains(group);
    }

    /// A mount must not lead where its user couldn't go without it. What lies there keeps its own modes. The engine
    /// looks the path up again later: so its user must not be able to put a link there meanwhile.
    private static void requireReachable(String source, Contained user) throws IOException {
        Path path = Path.of(source);
        require(Files.exists(path), "the volume source " + source + " does not exist on this node");
        require(
                path.toRealPath().equals(path),
                source + " contains a symbolic link; use the real path instead: " + path.toRealPath());
        Path inner = path;
        for (Path above = path.getParent(); above != null; above = above.getParent()) {
            require(
                    (number(above, "mode") & 01) != 0,
                    source + " is inside " + above
                            + ", a directory that sessions have no permission to enter; run: chmod o+x " + above);
            require(
                    !mayReplace(user, inner, above),
                    "the session's user could replace " + inner + "; make root the owner of the parent directory "
                            + above + ", and allow only root to write to that directory");
            inner = above;
        }
    }

    private static boolean mayReplace(Contained user, Path inner, Path above) throws IOException {
        if (number(above, "uid") == user.uid()) return true;
        int mode = number(above, "mode");
        boolean writable = (mode & 02) != 0 || (mode & 020) != 0 && isIn(user, number(above, "gid"));
        boolean sticky = (mode & 01000) != 0; // as /tmp: everybody replaces their own
        return writable && (!sticky || number(inner, "uid") == user.uid());
    }

    private static int number(Path path, String attribute) throws IOException {
        return (int) Files.getAttribute(path, "unix:" + attribute);
    }

    private static String readHead(SocketChannel asker) throws IOException {
        ByteArrayOutputStream head = new ByteArrayOutputStream();
        ByteBuffer one = ByteBuffer.allocate(1); // nothing of the body may be taken with it
        int ends = 0;
        while (ends < 4) {
            if (asker.read(one.clear()) < 0)
                throw new EOFException("the connection closed before the request headers were complete");
            byte b = one.get(0);
            head.write(b);
            require(head.size() <= HEAD_MOST, "the request headers are larger than " + HEAD_MOST + " bytes");
            ends = b == (ends % 2 == 0 ? '\r' : '\n') ? ends + 1 : b == '\r' ? 1 : 0;
        }
        return head.toString(StandardCharsets.ISO_8859_1);
    }

    private static byte[] readBody(SocketChannel asker, List<String> lines) throws IOException {
        int length = lines.stream()
                .filter(line -> line.matches("(?i)Content-Length: [0-9]{1,7}"))
                .mapToInt(line -> Integer.parseInt(line.substring(line.indexOf(' ') + 1)))
                .findFirst()
                .orElse(0);
        require(length <= BODY_MOST, "the request body is larger than " + BODY_MOST + " bytes");
        ByteBuffer body = ByteBuffer.allocate(length);
        while (body.hasRemaining())
            if (asker.read(body) < 0)
                throw new EOFException("the connection closed before the request body was complete");
        return body.array();
    }

    private static byte[] head(String... lines) {
        return (String.join("\r\n", lines) + "\r\nHost: localhost\r\nConnection: close\r\n\r\n")
                .getBytes(StandardCharsets.ISO_8859_1);
    }

    private static byte[] joined(byte[] one, byte[] other) {
        return ByteBuffer.allocate(one.length + other.length)
                .put(one)
                .put(other)
                .array();
    }

    private static void write(SocketChannel channel, byte[] bytes) throws IOException {
        ByteBuffer left = ByteBuffer.wrap(bytes);
        while (left.hasRemaining()) channel.write(left);
    }
}
