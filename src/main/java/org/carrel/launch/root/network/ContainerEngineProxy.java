package org.carrel.launch.root.network;

import static org.carrel.domain.Require.require;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.io.JsonStringEncoder;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.carrel.base.http.client.HttpExchange;
import org.carrel.domain.session.SessionId;
import org.carrel.launch.ContainerHost;
import org.carrel.launch.ContainerSpec;

/// A filtering proxy in front of the container engine. The engine itself executes any request as root. The proxy allows
/// only the requests that sessions need (docs/adr/0033), and only for Carrel's own containers. Each connection carries
/// one request.
///
/// The proxy parses and rebuilds each request, so that nothing unchecked reaches the engine. It keeps only the method,
/// the path, the registry credentials and the container settings in `ContainerSpec`.
public final class ContainerEngineProxy {
    private static final String OWN_CONTAINER_PATH = "/containers/carrel-[a-z2-7]{" + SessionId.LENGTH + "}";
    private static final String IMAGE = "[A-Za-z0-9][A-Za-z0-9_./:@-]{0,300}";
    private static final List<Pattern> ALLOWED_REQUESTS = List.of(
            Pattern.compile("GET /version"),
            Pattern.compile("GET /images/" + IMAGE + "/json"),
            Pattern.compile("POST /images/create\\?fromImage=" + IMAGE + "(&tag=" + IMAGE + ")?"),
            Pattern.compile(Pattern.quote("GET " + ContainerSpec.LIST_TARGET)),
            Pattern.compile("GET " + OWN_CONTAINER_PATH
                    + "/(json|archive\\?path=/etc/(passwd|group)|logs\\?[a-z0-9.=&]*|stats\\?[a-z0-9=&-]*)"),
            Pattern.compile("POST " + OWN_CONTAINER_PATH + "/(start|kill\\?signal=SIG[A-Z0-9]{1,8})"),
            Pattern.compile("DELETE " + OWN_CONTAINER_PATH + "\\?force=1&v=1"));
    private static final Pattern CREATE = Pattern.compile("POST /containers/create\\?name=(carrel-[a-z2-7]{16})");
    private static final Pattern LOGIN = Pattern.compile("(?i)X-Registry-Auth: [A-Za-z0-9+/=_-]{1,8000}");

    private static final Duration INFO_TIMEOUT = Duration.ofSeconds(30);
    private static final int MAX_HEAD_BYTES = 16 * 1024;
    private static final int MAX_BODY_BYTES = 1024 * 1024;

    /// Delays loading the JSON mapper until the first container is created. Carrel uses the proxy at every startup,
    /// but only to list containers. Loading the mapper then would double the code that the privileged starter
    /// loads.
    private static final class Mapper {
        static final ObjectMapper JSON = new ObjectMapper();
    }

    private ContainerEngineProxy() {}

    /// @param socket the path of the engine's socket
    public static SocketChannel open(Path socket) throws IOException {
        return SocketChannel.open(UnixDomainSocketAddress.of(socket));
    }

    /// Asks the engine how it creates cgroups. The proxy does not pass this request on, because the response reveals
    /// much more.
    /// @return `cgroupfs`, `systemd` or `none`
    public static String cgroupDriver(Path socket) throws IOException {
        try (HttpExchange info =
                HttpExchange.send(open(socket), "GET", "/info", List.of(), new byte[0], INFO_TIMEOUT)) {
            if (info.status() != 200) throw new IOException("the container engine responded with " + info.status());
            return Mapper.JSON
                    .readTree(info.body().readNBytes(MAX_BODY_BYTES))
                    .path("CgroupDriver")
                    .asText("none");
        }
    }

    /// Reads one request, forwards it to the container engine and relays the response. Responds with 403 if the
    /// request is not allowed, and with 503 if the engine is unreachable.
    /// @param engine the path of the engine's socket
    /// @param uids tests whether a uid is one that Carrel assigns to sessions
    /// @param isAllowedAccount tests whether a container's user is a personal system account that containers may
    ///     run as
    /// @param cgroupParent the only parent cgroup that a container may request
    /// @param onActivity called whenever the engine sends data
    public static void forward(
            SocketChannel client,
            Path engine,
            IntPredicate uids,
            Predicate<ContainerSpec> isAllowedAccount,
            String cgroupParent,
            Runnable onActivity)
            throws IOException {
        byte[] request;
        try {
            request = readAndValidate(client, engine, uids, isAllowedAccount, cgroupParent);
        } catch (IllegalArgumentException | JsonProcessingException refused) {
            respond(
                    client,
                    "403 Forbidden",
                    "Carrel blocked this request to the container engine: " + refused.getMessage());
            return;
        }
        SocketChannel upstream;
        try {
            upstream = open(engine);
        } catch (IOException unreachable) {
            respond(client, "503 Service Unavailable", ContainerHost.unreachableMessage(unreachable));
            return;
        }
        try (upstream) {
            write(upstream, request);
            ByteBuffer buffer = ByteBuffer.allocate(32 * 1024);
            while (upstream.read(buffer) >= 0) {
                onActivity.run();
                buffer.flip();
                while (buffer.hasRemaining()) client.write(buffer);
                buffer.clear();
            }
        }
    }

    private static void respond(SocketChannel client, String status, String message) throws IOException {
        byte[] body = ("{\"message\":\""
                        + new String(JsonStringEncoder.getInstance().quoteAsString(message)) + "\"}")
                .getBytes(StandardCharsets.UTF_8);
        write(client, head("HTTP/1.1 " + status, "Content-Length: " + body.length));
        write(client, body);
    }

    private static byte[] readAndValidate(
            SocketChannel client,
            Path engine,
            IntPredicate uids,
            Predicate<ContainerSpec> isAllowedAccount,
            String cgroupParent)
            throws IOException {
        List<String> lines = readHead(client).lines().toList();
        String[] first = lines.getFirst().split(" ");
        require(first.length == 3, "invalid HTTP request line");
        String requestLine = first[0] + " " + first[1];
        Matcher create = CREATE.matcher(requestLine);
        if (create.matches()) {
            ContainerSpec spec = ContainerSpec.of(Mapper.JSON.readTree(readBody(client, lines)));
            require(
                    ContainerSpec.name(spec.id()).equals(create.group(1)),
                    "the container name does not match the session ID");
            String requestedParent = spec.allocation().cgroupParent();
            require(
                    requestedParent.isEmpty() || requestedParent.equals(cgroupParent),
                    "the container's parent cgroup is not the cgroup of this node's sessions");
            ContainerSpec.User user = spec.user();
            if (!isAllowedAccount.test(spec)) {
                require(
                        uids.test(user.uid()),
                        "uid " + user.uid() + " is not one of the uids that Carrel uses for sessions");
                // Other groups can have more privileges. For example, the docker group is equivalent to root.
                require(
                        user.gid() == user.uid() && user.groups().isEmpty(),
                        "gid " + user.gid() + " is not the session user's own group");
            }
            for (ContainerSpec.Mount mount : spec.mounts()) {
                requireReachable(mount.source(), user);
                // Write access to the Docker socket is equivalent to root access on the host.
                require(
                        !Files.exists(engine) || !engine.toRealPath().startsWith(mount.source()),
                        "a volume must not contain the Docker socket: " + mount.source());
            }
            byte[] body = Mapper.JSON.writeValueAsBytes(restrictMounts(spec).json());
            return joined(
                    head(requestLine + " HTTP/1.1", "Content-Type: application/json", "Content-Length: " + body.length),
                    body);
        }
        require(
                !requestLine.contains("..") && !requestLine.contains("//"),
                "the request path must not contain \"..\" or \"//\"");
        require(
                ALLOWED_REQUESTS.stream()
                        .anyMatch(may -> may.matcher(requestLine).matches()),
                "sessions are not allowed to make this container engine request: " + requestLine);
        Optional<String> login =
                lines.stream().filter(line -> LOGIN.matcher(line).matches()).findFirst();
        return head(requestLine + " HTTP/1.1", "Content-Length: 0", login.orElse("Accept: */*"));
    }

    /// Makes each mount read-only unless the container's user may write to the mount's source.
    ///
    /// The engine creates missing mount points as root. If one mount were nested inside a writable mount, the
    /// engine would create the inner mount point on the host.
    private static ContainerSpec restrictMounts(ContainerSpec spec) throws IOException {
        List<ContainerSpec.Mount> mounts = new ArrayList<>();
        for (ContainerSpec.Mount mount : spec.mounts()) {
            boolean readOnly = mount.readOnly() || !mayWrite(spec.user(), Path.of(mount.source()));
            mounts.add(new ContainerSpec.Mount(mount.source(), mount.target(), readOnly));
        }
        return spec.withMounts(mounts);
    }

    private static boolean mayWrite(ContainerSpec.User user, Path path) throws IOException {
        int mode = unixAttribute(path, "mode");
        if (unixAttribute(path, "uid") == user.uid()) return (mode & 0200) != 0;
        return (mode & (isInGroup(user, unixAttribute(path, "gid")) ? 020 : 02)) != 0;
    }

    private static boolean isInGroup(ContainerSpec.User user, int group) {
        return group == user.gid() || user.groups().contains(group);
    }

    /// Checks that the container's user could also reach the mount source directly on the host. Files inside the
    /// source need no check, because their permissions still apply in the container.
    ///
    /// Also checks that the user cannot replace any part of the path with a symbolic link. The engine resolves the
    /// path again later and would follow such a link.
    private static void requireReachable(String source, ContainerSpec.User user) throws IOException {
        Path path = Path.of(source);
        require(Files.exists(path), "the volume source " + source + " does not exist on this node");
        require(
                path.toRealPath().equals(path),
                source + " contains a symbolic link; use the real path instead: " + path.toRealPath());
        Path inner = path;
        for (Path parent = path.getParent(); parent != null; parent = parent.getParent()) {
            require(
                    (unixAttribute(parent, "mode") & 01) != 0,
                    source + " is inside " + parent
                            + ", a directory that sessions have no permission to enter; run: chmod o+x " + parent);
            require(
                    !mayReplace(user, inner, parent),
                    "the session's user could replace " + inner + "; make root the owner of the parent directory "
                            + parent + ", and allow only root to write to that directory");
            inner = parent;
        }
    }

    private static boolean mayReplace(ContainerSpec.User user, Path inner, Path parent) throws IOException {
        if (unixAttribute(parent, "uid") == user.uid()) return true;
        int mode = unixAttribute(parent, "mode");
        boolean writable = (mode & 02) != 0 || (mode & 020) != 0 && isInGroup(user, unixAttribute(parent, "gid"));
        // In a sticky directory such as /tmp, users can replace only their own entries.
        boolean sticky = (mode & 01000) != 0;
        return writable && (!sticky || unixAttribute(inner, "uid") == user.uid());
    }

    private static int unixAttribute(Path path, String attribute) throws IOException {
        return (int) Files.getAttribute(path, "unix:" + attribute);
    }

    private static String readHead(SocketChannel client) throws IOException {
        ByteArrayOutputStream head = new ByteArrayOutputStream();
        // Read one byte at a time, so that none of the body is consumed.
        ByteBuffer one = ByteBuffer.allocate(1);
        int ends = 0;
        while (ends < 4) {
            if (client.read(one.clear()) < 0)
                throw new EOFException("the connection closed before the request headers were complete");
            byte b = one.get(0);
            head.write(b);
            require(head.size() <= MAX_HEAD_BYTES, "the request headers are larger than " + MAX_HEAD_BYTES + " bytes");
            ends = b == (ends % 2 == 0 ? '\r' : '\n') ? ends + 1 : b == '\r' ? 1 : 0;
        }
        return head.toString(StandardCharsets.ISO_8859_1);
    }

    private static byte[] readBody(SocketChannel client, List<String> lines) throws IOException {
        int length = lines.stream()
                .filter(line -> line.matches("(?i)Content-Length: [0-9]{1,7}"))
                .mapToInt(line -> Integer.parseInt(line.substring(line.indexOf(' ') + 1)))
                .findFirst()
                .orElse(0);
        require(length <= MAX_BODY_BYTES, "the request body is larger than " + MAX_BODY_BYTES + " bytes");
        ByteBuffer body = ByteBuffer.allocate(length);
        while (body.hasRemaining())
            if (client.read(body) < 0)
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
