package org.carrel.session.agent.storage;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.zip.CRC32C;
import org.carrel.base.http.Header;
import org.carrel.base.json.Json;
import org.carrel.cluster.view.JobJson;
import org.carrel.cluster.view.PurposeJson;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.Selection;
import org.carrel.domain.idle.IdlePolicy;
import org.carrel.domain.kind.KindId;
import org.carrel.domain.machine.Endpoint;
import org.carrel.domain.machine.Guarantees;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.machine.Resources;
import org.carrel.domain.session.End;
import org.carrel.domain.session.EndParts;
import org.carrel.domain.session.Handle;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.session.SessionSpec;
import org.carrel.domain.session.SignOn;
import org.carrel.domain.session.Workspace;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.Owner;
import org.carrel.session.kind.KindDriver.Probe;
import org.carrel.session.kind.KindDriver.Secret;

/// Encodes and decodes session records. The format is:
/// ```
/// 4 bytes  ASCII "CRLS"
/// 2 bytes  version, 1
/// 4 bytes  length of the JSON, at most 1 MiB
/// 4 bytes  CRC32C of the preceding bytes and the JSON
/// n bytes  JSON, UTF-8
/// ```
/// Numbers are big-endian, and trailing bytes are not allowed. Any single flipped bit is detected.
/// COMPAT(0.10.0): Older records lack fields such as `job` and `sleep`, which must stay optional.
public final class SessionRecordFormat {
    static final int MAX_BYTES = 1 << 20;
    private static final int MAGIC = 0x43524c53;
    private static final short VERSION = 1;
    private static final int HEADER_BYTES = 14;
    private static final ObjectMapper JSON = new ObjectMapper();

    private SessionRecordFormat() {}

    public static byte[] write(SessionRecord record) throws IOException {
        byte[] body = JSON.writeValueAsBytes(toJson(record));
        if (body.length > MAX_BYTES)
            throw new IOException("the record of session " + record.id() + " has " + body.length
                    + " bytes, which exceeds the limit of " + MAX_BYTES);
        ByteBuffer bytes = ByteBuffer.allocate(HEADER_BYTES + body.length);
        bytes.putInt(MAGIC).putShort(VERSION).putInt(body.length).putInt(0).put(body);
        bytes.putInt(HEADER_BYTES - 4, checksum(bytes.array()));
        return bytes.array();
    }

    /// @throws IOException if the record is invalid; the message gives the reason
    public static SessionRecord read(byte[] bytes) throws IOException {
        if (bytes.length < HEADER_BYTES)
            throw new IOException("the record is truncated after " + bytes.length + " bytes");
        ByteBuffer head = ByteBuffer.wrap(bytes);
        if (head.getInt() != MAGIC) throw new IOException("the file is not a session record");
        short version = head.getShort();
        int length = head.getInt();
        if (length != bytes.length - HEADER_BYTES)
            throw new IOException("the session record is damaged: its header gives a length of " + length
                    + " bytes, but the body has " + (bytes.length - HEADER_BYTES));
        if (head.getInt() != checksum(bytes)) throw new IOException("checksum mismatch");
        if (version != VERSION) throw new IOException("unsupported record version " + version);
        try {
            return fromJson(JSON.readTree(bytes, HEADER_BYTES, length));
        } catch (IllegalArgumentException | DateTimeException e) {
            throw new IOException("the record contains an invalid value: " + e.getMessage(), e);
        }
    }

    private static int checksum(byte[] bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes, 0, HEADER_BYTES - 4);
        crc.update(bytes, HEADER_BYTES, bytes.length - HEADER_BYTES);
        return (int) crc.getValue();
    }

    private static ObjectNode toJson(SessionRecord record) {
        ObjectNode tree = JSON.createObjectNode();
        tree.put("id", record.id().value());
        tree.put("owner", record.key().owner().value());
        record.account().ifPresent(account -> tree.put("account", account.value()));
        tree.put("app", record.key().app().value());
        tree.put("name", record.key().name());
        tree.put("kind", record.kind().value());
        tree.put("cpuMillis", record.spec().demand().cpuMillis());
        tree.put("memoryBytes", record.spec().demand().memoryBytes());
        tree.put("node", record.node().value());
        tree.put("since", record.since().toString());
        switch (record.connection().endpoint()) {
            case Endpoint.Unix(var path) -> tree.put("socket", path);
            case Endpoint.Tcp(var port) -> tree.put("port", port);
        }
        tree.put("secret", record.connection().secret().value());
        ArrayNode inject = tree.putArray("inject");
        for (Header header : record.connection().injectedHeaders())
            inject.addArray().add(header.name()).add(header.value());
        switch (record.connection().probe()) {
            case Probe.Get(var path, var from, var to) ->
                tree.putObject("probe").put("path", path).put("from", from).put("to", to);
            case Probe.Greeting(var prefix, var bytes) ->
                tree.putObject("greeting").put("begins", prefix).put("bytes", bytes);
            case Probe.None _ -> {}
        }
        record.connection().signOn().ifPresent(signOn -> {
            ObjectNode as = tree.putObject("signOn").put("account", signOn.account());
            signOn.key().ifPresent(key -> as.put("key", key));
        });
        ObjectNode idle = tree.putObject("idle")
                .put("warning", record.settings().idle().warning().toString());
        record.settings().idle().after().ifPresent(after -> idle.put("after", after.toString()));
        record.settings().idle().maxLife().ifPresent(maxLife -> idle.put("maxLife", maxLife.toString()));
        if (record.settings().idle().usual()) idle.put("usual", true);
        if (!record.settings().idle().terminalIdle().equals(IdlePolicy.DEFAULT_TERMINAL_IDLE))
            idle.put(
                    "terminal",
                    record.settings()
                            .idle()
                            .terminalIdle()
                            .map(Duration::toString)
                            .orElse("never"));
        if (!record.settings().idle().sleepAfter().equals(IdlePolicy.DEFAULT_SLEEP_AFTER))
            idle.put(
                    "sleep",
                    record.settings()
                            .idle()
                            .sleepAfter()
                            .map(Duration::toString)
                            .orElse("never"));
        tree.put("startTimeout", record.settings().startTimeout().toString());
        record.handle().ifPresent(handle -> {
            ObjectNode fields = tree.putObject("handle")
                    .put("launcher", handle.launcher())
                    .put("version", handle.version())
                    .putObject("fields");
            handle.fields().forEach(fields::put);
        });
        record.progress().readyAt().ifPresent(at -> tree.put("readyAt", at.toString()));
        record.progress().end().ifPresent(end -> put(tree.putObject("end"), end));
        record.progress().endedAt().ifPresent(at -> tree.put("endedAt", at.toString()));
        record.progress().warmSince().ifPresent(at -> tree.put("warmSince", at.toString()));
        record.settings().directory().ifPresent(directory -> tree.put("directory", directory));
        record.spec().publishedApp().ifPresent(guid -> tree.put("publishedApp", guid));
        record.spec().release().ifPresent(name -> tree.put("release", name));
        if (record.spec().demand().gpus() > 0)
            tree.put("gpus", record.spec().demand().gpus());
        if (!record.settings().guarantees().cpu()) tree.put("cpuByUse", true);
        if (!record.settings().guarantees().memory()) tree.put("memoryByUse", true);
        if (!record.spec().gpus().isEmpty()) record.spec().gpus().forEach(tree.putArray("gpuNames")::add);
        PurposeJson purpose = PurposeJson.of(record.purpose());
        if (purpose.unopenedUntil() instanceof Instant until) tree.put("unopenedUntil", until.toString());
        if (purpose.job() != null) tree.set("job", JSON.valueToTree(purpose.job()));
        if (!record.spec().chosen().isEmpty()) record.spec().chosen().options().forEach(tree.putObject("chosen")::put);
        return tree;
    }

    private static void put(ObjectNode tree, End end) {
        EndParts parts = EndParts.of(end);
        tree.put("is", parts.kind()).put("text", parts.text());
        if (end instanceof End.Exited) tree.put("status", parts.status());
        if (end instanceof End.Exited || end instanceof End.Failed) lines(tree, parts.lastLines());
        if (parts.message() != null) tree.set("message", JSON.valueToTree(parts.message()));
        end.workspace()
                .ifPresent(it ->
                        tree.putObject("workspace").put("saved", it.saved()).put("bytes", it.bytes()));
    }

    private static void lines(ObjectNode tree, List<String> lines) {
        ArrayNode array = tree.putArray("lines");
        lines.forEach(array::add);
    }

    private static SessionRecord fromJson(JsonNode tree) throws IOException {
        SessionKey key =
                new SessionKey(Owner.parse(text(tree, "owner")), new AppId(text(tree, "app")), text(tree, "name"));
        var spec = new SessionSpec(
                purpose(tree).toPurpose(key),
                new KindId(text(tree, "kind")),
                new Resources(
                        tree.path("cpuMillis").asInt(),
                        tree.path("memoryBytes").asLong(),
                        tree.path("gpus").asInt()),
                new Selection(texts(tree.path("chosen"))),
                strings(tree.path("gpuNames")),
                optional(tree, "publishedApp", JsonNode::asText),
                optional(tree, "release", JsonNode::asText));
        var connection = new SessionRecord.Connection(
                tree.has("socket")
                        ? new Endpoint.Unix(text(tree, "socket"))
                        : new Endpoint.Tcp(tree.path("port").asInt()),
                new Secret(text(tree, "secret")),
                headers(tree.path("inject")),
                probe(tree),
                optional(tree, "signOn", SessionRecordFormat::signOn));
        var settings = new SessionRecord.AppSettings(
                new Guarantees(
                        !tree.path("cpuByUse").asBoolean(),
                        !tree.path("memoryByUse").asBoolean()),
                idle(tree.path("idle")),
                Duration.parse(text(tree, "startTimeout")),
                optional(tree, "directory", JsonNode::asText));
        var progress = new SessionRecord.Progress(
                optional(tree, "handle", SessionRecordFormat::handle),
                optional(tree, "readyAt", at -> Instant.parse(at.asText())),
                optional(tree, "end", SessionRecordFormat::end),
                optional(tree, "endedAt", at -> Instant.parse(at.asText())),
                optional(tree, "warmSince", at -> Instant.parse(at.asText())));
        return new SessionRecord(
                new SessionId(text(tree, "id")),
                key,
                spec,
                new NodeName(text(tree, "node")),
                Instant.parse(text(tree, "since")),
                optional(tree, "account", account -> new AccountId(account.asText())),
                connection,
                settings,
                progress);
    }

    private static PurposeJson purpose(JsonNode tree) {
        Optional<Instant> until = optional(tree, "unopenedUntil", at -> Instant.parse(at.asText()));
        Optional<JobJson> job = optional(
                tree,
                "job",
                it -> Json.readOptional(it, JobJson.class)
                        .orElseThrow(() -> new IllegalArgumentException("unreadable job")));
        return new PurposeJson(until.orElse(null), job.orElse(null));
    }

    private static List<String> strings(JsonNode array) {
        return array.valueStream().map(JsonNode::asText).toList();
    }

    private static Probe probe(JsonNode tree) throws IOException {
        if (tree.has("job")) return new Probe.None();
        if (tree.has("greeting"))
            return new Probe.Greeting(
                    text(tree.path("greeting"), "begins"),
                    tree.path("greeting").path("bytes").asInt());
        JsonNode get = tree.path("probe");
        return new Probe.Get(
                text(get, "path"), get.path("from").asInt(), get.path("to").asInt());
    }

    private static SignOn signOn(JsonNode tree) {
        return new SignOn(tree.path("account").asText(), optional(tree, "key", JsonNode::asText));
    }

    private static IdlePolicy idle(JsonNode tree) throws IOException {
        return new IdlePolicy(
                optional(tree, "after", after -> Duration.parse(after.asText())),
                Duration.parse(text(tree, "warning")),
                optional(tree, "maxLife", maxLife -> Duration.parse(maxLife.asText())),
                tree.path("usual").asBoolean(),
                tree.has("terminal") ? durationOrNever(text(tree, "terminal")) : IdlePolicy.DEFAULT_TERMINAL_IDLE,
                tree.has("sleep") ? durationOrNever(text(tree, "sleep")) : IdlePolicy.DEFAULT_SLEEP_AFTER);
    }

    private static Optional<Duration> durationOrNever(String text) {
        return text.equals("never") ? Optional.empty() : Optional.of(Duration.parse(text));
    }

    private static List<Header> headers(JsonNode array) {
        List<Header> headers = new ArrayList<>();
        array.forEach(pair ->
                headers.add(new Header(pair.path(0).asText(), pair.path(1).asText())));
        return headers;
    }

    private static Handle handle(JsonNode tree) {
        return new Handle(tree.path("launcher").asText(), tree.path("version").asInt(), texts(tree.path("fields")));
    }

    private static Map<String, String> texts(JsonNode tree) {
        Map<String, String> texts = new HashMap<>();
        tree.properties()
                .forEach(field -> texts.put(field.getKey(), field.getValue().asText()));
        return texts;
    }

    private static End end(JsonNode tree) {
        String text = tree.path("text").asText();
        List<String> lines = strings(tree.path("lines"));
        String is = tree.path("is").asText();
        Optional<Workspace> workspace = optional(
                tree,
                "workspace",
                it -> new Workspace(
                        it.path("saved").asBoolean(), it.path("bytes").asLong()));
        return switch (is) {
            case "stopped", "idle", "exited", "failed", "lost" ->
                new EndParts(
                                is,
                                text,
                                tree.path("status").asInt(),
                                lines,
                                Json.readOptional(tree.path("message"), Message.class)
                                        .orElse(null))
                        .end()
                        .with(workspace);
            default -> throw new IllegalArgumentException("unknown type of session end: " + is);
        };
    }

    private static <T> Optional<T> optional(JsonNode tree, String name, Function<JsonNode, T> read) {
        return tree.hasNonNull(name) ? Optional.of(read.apply(tree.get(name))) : Optional.empty();
    }

    private static String text(JsonNode tree, String name) throws IOException {
        if (!tree.path(name).isTextual()) throw new IOException("missing field \"" + name + "\"");
        return tree.get(name).asText();
    }
}
