package org.carrel.feature.setup;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.net.InetAddress;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.carrel.base.json.Json;
import org.carrel.cluster.trust.ServerKey;
import org.carrel.config.Settings;
import org.carrel.domain.user.UserId;

/// The administrator's validated answers.
/// @param host the portal's host name, or empty if the server is reachable only from itself
/// @param sessionDomain the wildcard name, including `*.`, or empty if there is none
/// @param contentHost the host name for editors, which is offered if there is no wildcard name
/// @param cluster whether more machines will follow
record SetupAnswers(
        Https https,
        Optional<String> host,
        Optional<String> sessionDomain,
        Optional<String> contentHost,
        UserId administrator,
        List<Software> software,
        boolean cluster) {
    /// How users' connections are encrypted.
    sealed interface Https {}

    /// Carrel orders the certificate. The administrator has accepted the authority's terms.
    /// @param settings the other keys of `tls.acme`
    record Automatic(Map<String, String> settings) implements Https {}

    /// The administrator supplies the certificate.
    record OwnFiles(ServerKey pair) implements Https {}

    /// A reverse proxy terminates TLS.
    record BehindProxy(InetAddress address) implements Https {}

    /// Carrel listens only on the loopback interface.
    record LocalOnly() implements Https {}

    boolean isPathMode() {
        return host.isPresent() && sessionDomain.isEmpty();
    }

    /// Returns the names that must be in DNS and in the certificate.
    List<String> names() {
        return Stream.of(host, sessionDomain, contentHost)
                .flatMap(Optional::stream)
                .toList();
    }

    /// Returns the settings that the answers decide. A missing node means that the key is removed.
    Map<String, JsonNode> settings() {
        JsonNodeFactory json = JsonNodeFactory.instance;
        Map<String, JsonNode> settings = new LinkedHashMap<>();
        for (String key : List.of("listen", "hosts", "tls", "trusted-proxies", "sessions.domain"))
            settings.put(key, MissingNode.getInstance());
        settings.put("listen", Json.tree(listen()));
        host.ifPresent(name -> settings.put("hosts", Json.tree(List.of(name))));
        switch (https) {
            case Automatic(var others) -> {
                ObjectNode acme = json.objectNode().put("accept-terms", true);
                others.forEach(
                        (key, value) -> acme.set(key, Json.tree(key.equals("dns-hook") ? List.of(value) : value)));
                settings.put("tls", json.objectNode().set("acme", acme));
            }
            case OwnFiles _ ->
                settings.put(
                        "tls", json.objectNode().put("certificate", "tls.crt").put("key", "tls.key"));
            case BehindProxy(var address) ->
                settings.put("trusted-proxies", Json.tree(List.of(address.getHostAddress())));
            case LocalOnly _ -> {}
        }
        if (host.isPresent()) settings.put("sessions.domain", json.textNode(sessionDomain.orElse("none")));
        settings.put(
                "sessions.content-host",
                contentHost.<JsonNode>map(json::textNode).orElse(MissingNode.getInstance()));
        return settings;
    }

    private Object listen() {
        return switch (https) {
            case Automatic _, OwnFiles _ -> List.of("0.0.0.0:443", "0.0.0.0:80");
            case BehindProxy(var address) ->
                address.isLoopbackAddress()
                        ? new Settings.Listen(address.getHostAddress(), 8080).toString()
                        : "0.0.0.0:8080";
            case LocalOnly _ -> "127.0.0.1:8080";
        };
    }
}
