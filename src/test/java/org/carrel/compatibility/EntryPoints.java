package org.carrel.compatibility;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.InputStream;
import java.io.PrintStream;
import java.lang.reflect.Field;
import java.net.URI;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.carrel.base.json.Json;
import org.carrel.cli.CarrelCommand;
import org.carrel.cli.CommandEnvironment;
import org.carrel.cli.Subcommand;
import org.carrel.main.Features;
import org.carrel.main.Main;
import org.carrel.peer.rpc.NodeCall;
import org.carrel.support.FullProtocol;
import org.carrel.web.rest.ApiServer;

/// Gives the compatibility tests access to Carrel's classes. No other class in this package refers to them. When a
/// class is moved or renamed, update this class and leave the recordings unchanged.
final class EntryPoints {
    private static final String POOL_MESSAGES = "org.carrel.feature.pools.service.PoolMessages";
    private static final String POOL_RESPONSE = POOL_MESSAGES + "$Response";
    private static final String JOIN_REQUEST = "org.carrel.peer.transport.JoinMessages$Join";
    private static final String JOIN_RESPONSE = "org.carrel.peer.transport.JoinMessages$Joined";
    private static final String STREAM_HEADER = "org.carrel.peer.transport.SessionStreamHeader$HeaderJson";
    private static final String GOSSIP = "org.carrel.peer.membership.NodeGossip";
    /// Maps the name of each gossip key constant to the name of the record type in that entry.
    private static final Map<String, String> GOSSIP_ENTRIES =
            Map.of("ABOUT", "About", "LOAD", "Load", "SESSIONS", "LiveSessions", "GUESTS", "GuestList");

    /// A JSON document, described by the type that is written and the mapper that writes it.
    record Message(Class<?> type, ObjectMapper mapper) {}

    record Call(String path, List<String> callers, List<String> responders, Message request, Message response) {}

    private EntryPoints() {}

    /// Runs a command in this process. It sees no settings file, no saved token and no local server.
    /// @param extra additional top-level commands, by name
    /// @return the exit code

    static int run(
            Map<String, String> variables,
            Path home,
            PrintStream output,
            Map<String, Supplier<Object>> extra,
            String... arguments)
            throws ReflectiveOperationException {
        List<Subcommand> commands = new ArrayList<>(Main.commands(Optional.empty()));
        extra.forEach((name, command) -> commands.add(Subcommand.unlisted(name, command)));
        CommandEnvironment environment = new CommandEnvironment(
                output,
                output,
                variables,
                home,
                false,
                InstantSource.fixed(Instant.EPOCH),
                List::of,
                _ -> Optional.empty(),
                _ -> Optional.of("a password"));
        return CarrelCommand.execute(environment, commands, arguments);
    }

    static JsonNode openApi() throws Exception {
        try (ApiServer server = new ApiServer();
                InputStream document = URI.create(server.url() + "/api/v1/openapi.json")
                        .toURL()
                        .openStream()) {
            return new ObjectMapper().readTree(document);
        }
    }

    /// Returns the errors and warnings from reading a settings file.
    static List<String> settingsProblems(Path file) {
        return Features.ALL.configuration(Optional.of(file)).load().report().findings().stream()
                .map(finding -> finding.message())
                .toList();
    }

    static List<Call> nodeCalls() throws ReflectiveOperationException {
        List<Call> calls = new ArrayList<>();
        for (NodeCall<?, ?> call : FullProtocol.PROTOCOL.calls()) {
            String path = call.path();
            // The pool call declares a plain JSON tree as its response, and fills the tree with its own mapper.
            Message response = path.equals("/v1/pools")
                    ? new Message(
                            Class.forName(POOL_RESPONSE), (ObjectMapper) constant(Class.forName(POOL_MESSAGES), "JSON"))
                    : message(call.answer());
            calls.add(new Call(path, roles(call.asks()), roles(call.answers()), message(call.requestType()), response));
        }
        return calls;
    }

    /// Returns the JSON messages that nodes exchange outside of calls, keyed by their names in the recordings.
    static Map<String, Message> otherNodeMessages() throws ReflectiveOperationException {
        Map<String, Message> messages = new HashMap<>();
        messages.put("join request", message(Class.forName(JOIN_REQUEST)));
        messages.put("join response", message(Class.forName(JOIN_RESPONSE)));
        messages.put("session stream header", message(Class.forName(STREAM_HEADER)));
        for (Map.Entry<String, String> entry : GOSSIP_ENTRIES.entrySet())
            messages.put(
                    "gossip " + constant(Class.forName(GOSSIP), entry.getKey()),
                    message(Class.forName(GOSSIP + "$" + entry.getValue())));
        return messages;
    }

    private static Message message(Class<?> type) throws ReflectiveOperationException {
        return new Message(type, (ObjectMapper) constant(Json.class, "LENIENT"));
    }

    private static List<String> roles(Object roles) {
        return ((Collection<?>) roles)
                .stream().map(role -> role.toString().toLowerCase(Locale.ROOT)).toList();
    }

    private static Object constant(Class<?> owner, String name) throws ReflectiveOperationException {
        Field field = owner.getDeclaredField(name);
        field.setAccessible(true);
        return field.get(null);
    }
}
