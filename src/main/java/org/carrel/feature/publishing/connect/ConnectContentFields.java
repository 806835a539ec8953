package org.carrel.feature.publishing.connect;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Optional;
import org.carrel.base.ForeignFields;
import org.carrel.domain.Excerpts;
import org.carrel.domain.user.UserId;
import org.carrel.feature.publishing.model.AppLabels;
import org.carrel.feature.publishing.service.PublishRefusal;

/// Decides what happens to the fields that a client sets on a content item (ADR 113).
final class ConnectContentFields {
    private static final ForeignFields FIELDS = ForeignFields.honoring(
                    "name", "title", "description", "access_type", "min_processes", "max_processes")
            .warningAbout(
                    "Published code runs under temporary accounts.",
                    "run_as",
                    "run_as_current_user",
                    "service_account_name")
            .warningAbout("Set the memory limit on the app's page.", "memory_limit")
            .warningAbout(
                    "The server's own limits apply.",
                    "cpu_limit",
                    "amd_gpu_limit",
                    "nvidia_gpu_limit",
                    "max_conns_per_process")
            .ignoring(
                    "The server's own settings apply.",
                    "connection_timeout",
                    "read_timeout",
                    "init_timeout",
                    "idle_timeout",
                    "load_factor",
                    "memory_request",
                    "cpu_request",
                    "default_image_name",
                    "default_r_environment_management",
                    "default_py_environment_management")
            .ignoring("Change the owners and the audience on the app's page.", "owner_guid", "locked_message");

    private ConnectContentFields() {}

    /// Refuses the fields that take access away, because a client that gets no error assumes that the access is gone.
    static void requireSupported(JsonNode body, UserId publisher) throws PublishRefusal {
        if (body.path("locked").asBoolean())
            throw PublishRefusal.badRequest(
                    "locked: Carrel cannot lock an app; set access_type to `acl` and remove the viewers instead");
        String owner = ConnectCall.text(body, "owner_guid");
        if (!owner.isEmpty() && !owner.equals(publisher.value()))
            throw PublishRefusal.badRequest("owner_guid: cannot be changed; change the owners on the app's page");
    }

    /// Posit Connect allows long descriptions with several lines. Such a description is shortened, so that the
    /// deployment does not fail.
    static Optional<String> description(JsonNode body) throws PublishRefusal {
        if (!body.hasNonNull("description")) return Optional.empty();
        String line = ConnectCall.text(body, "description")
                .replaceAll("\\p{Cc}+", " ")
                .strip();
        int limit = AppLabels.MAX_DESCRIPTION_LENGTH;
        // The cut can leave half of a surrogate pair.
        return Optional.of(
                line.length() <= limit ? line : Excerpts.of(line, limit - 1).replaceAll("\\p{Cs}", ""));
    }

    /// Adds the field `warnings`, which Posit Connect does not have, if a part of the request had no effect.
    static ObjectNode withWarnings(ObjectNode response, JsonNode body) {
        FIELDS.review(body)
                .forEach(note -> response.withArrayProperty("warnings").add(note.text("the request")));
        return response;
    }
}
