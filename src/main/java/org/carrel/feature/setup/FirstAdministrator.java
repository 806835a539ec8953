package org.carrel.feature.setup;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.carrel.api.ApiClient;
import org.carrel.api.ApiProtocol;
import org.carrel.domain.app.Audience;
import org.carrel.domain.user.UserId;

/// Adds the administrator through the REST API. A repeated run never changes a password that the user has chosen.
record FirstAdministrator(ApiClient client, UserId user) {
    /// Makes the user an administrator, and adds the user if necessary.
    /// @return the link for choosing a password, or empty if the user can already sign in
    Optional<String> ensure() throws IOException {
        List<String> groups = List.of(Audience.ADMINISTRATORS);
        Optional<JsonNode> existing = client.list(ApiProtocol.USERS, JsonNode.class).stream()
                .filter(it -> it.path("user").asText().equals(user.value()))
                .findFirst();
        if (existing.isEmpty()) return invite(ApiProtocol.USERS, Map.of("user", user.value(), "groups", groups));

        String path = ApiProtocol.USERS + "/" + user;
        String state = existing.get().path("state").asText();
        if (state.equals("disabled"))
            throw new IOException(
                    "the user " + user + " is disabled; choose another name, or run: carrel user enable " + user);
        if (existing.get().path("groups").valueStream().map(JsonNode::asText).noneMatch(groups::contains))
            client.post(path + "/groups", Map.of("add", groups, "remove", List.of()));
        return state.equals("invited") ? invite(path + "/invitation", Map.of()) : Optional.empty();
    }

    private Optional<String> invite(String path, Object request) throws IOException {
        return Optional.of(
                client.post(path, request, JsonNode.class).path("link").asText());
    }
}
