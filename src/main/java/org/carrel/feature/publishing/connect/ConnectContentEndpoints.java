package org.carrel.feature.publishing.connect;

import static org.carrel.feature.publishing.connect.ConnectCall.text;
import static org.carrel.feature.publishing.connect.ConnectResponses.object;
import static org.carrel.feature.publishing.connect.ConnectResponses.ok;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.carrel.base.http.Answer;
import org.carrel.domain.app.SecretValue;
import org.carrel.feature.publishing.model.Permissions;
import org.carrel.feature.publishing.model.PublishedApp;
import org.carrel.feature.publishing.service.PublishRefusal;
import org.carrel.feature.publishing.service.Publishing;

/// The Posit Connect endpoints that find, create, update and delete apps.
record ConnectContentEndpoints(Publishing publishing, ConnectPinAccess pins, ConnectProcessFields processes) {

    private static final int DEFAULT_PAGE_SIZE = 100;

    Answer.Whole list(ConnectCall call) throws PublishRefusal {
        Optional<String> name = Optional.ofNullable(call.request().parameters().get("name"));
        Optional<String> publisher = PythonPins.searchedPublisher(call);
        if (publisher.isPresent())
            return ok(pins.visible(call)
                    .filter(app -> app.publisher().value().equals(publisher.get())
                            && name.equals(Optional.of(app.names().name())))
                    .map(app -> content(app, call.portalUrl()))
                    .toList());
        List<PublishedApp> namedPins = pins.findableByName(call).stream()
                .filter(pin -> name.equals(Optional.of(pin.names().name())))
                .toList();
        return ok(Stream.concat(ownedApps(call, name, namedPins).stream(), namedPins.stream())
                .map(app -> content(app, call.portalUrl()))
                .toList());
    }

    Answer.Whole listApplications(ConnectCall call) throws PublishRefusal {
        List<PublishedApp> all = filter(call, "content_type").equals(Optional.of("pin"))
                ? pins.search(call)
                : ownedApps(call, filter(call, "name"), List.of());
        ObjectNode page = object();
        ArrayNode shown = page.putArray("applications");
        all.stream()
                .skip(call.number("start", call.number("offset", 0)))
                .limit(call.number("count", DEFAULT_PAGE_SIZE))
                .forEach(app -> shown.add(ConnectResponses.application(app, call.portalUrl())));
        return ok(page.put("count", shown.size()).put("total", all.size()).put("continuation", ""));
    }

    /// Extracts the filter for one field from the query string, which may contain several `filter` parameters.
    private static Optional<String> filter(ConnectCall call, String field) throws PublishRefusal {
        String query = call.request().head().query();
        String prefix = "filter=" + field + ":";
        try {
            return Arrays.stream(query.split("&"))
                    .map(pair -> URLDecoder.decode(pair, StandardCharsets.UTF_8))
                    .filter(pair -> pair.startsWith(prefix))
                    .map(pair -> pair.substring(prefix.length()))
                    .findFirst();
        } catch (IllegalArgumentException broken) {
            throw PublishRefusal.badRequest("the query string contains invalid percent-encoding;"
                    + " choose an app name without the `%` character");
        }
    }

    /// Returns the apps that the caller owns, optionally filtered by name. The apps that the caller created come
    /// first.
    ///
    /// Publishing clients overwrite the first app that matches a name. To protect other users' apps, even
    /// administrators get only the apps that they own.
    private List<PublishedApp> ownedApps(ConnectCall call, Optional<String> name, List<PublishedApp> except)
            throws PublishRefusal {
        if (!pins.publishes(call)) return List.of();
        List<PublishedApp> owned = publishing.managed(call.principal()).stream()
                .filter(app -> except.stream().noneMatch(it -> it.guid().equals(app.guid())))
                .filter(app -> app.owners().contains(call.principal().user()))
                .filter(app -> name.map(app.names().name()::equals).orElse(true))
                .sorted(Comparator.comparing(
                        app -> !app.publisher().equals(call.principal().user())))
                .toList();
        return name.isEmpty() || owned.isEmpty() ? owned : requireAuthored(call, owned);
    }

    /// Keeps only the apps that the caller has published to before, and fails if there are none.
    ///
    /// Another user could create an app with the same name and make the caller an owner without asking. Without
    /// this check, the caller's code and secrets would go to that user's app.
    private static List<PublishedApp> requireAuthored(ConnectCall call, List<PublishedApp> named)
            throws PublishRefusal {
        List<PublishedApp> authored = named.stream()
                .filter(app -> app.authors().contains(call.principal().user()))
                .toList();
        if (!authored.isEmpty()) return authored;
        PublishedApp app = named.getFirst();
        throw PublishRefusal.conflict(
                app.publisher() + " already has an app with this name, and you are one of the app's owners."
                        + " The first time that you publish to that app, specify the app ID " + app.guid()
                        + " (use appId, --app-id or --app, depending on your client)."
                        + " To create your own app, choose a different name");
    }

    Answer.Whole create(ConnectCall call) throws PublishRefusal, IOException, InterruptedException {
        JsonNode body = call.json();
        return ok(ConnectContentFields.withWarnings(content(createApp(call, body), call.portalUrl()), body));
    }

    Answer.Whole createApplication(ConnectCall call) throws PublishRefusal, IOException, InterruptedException {
        return ok(ConnectResponses.application(createApp(call, call.json()), call.portalUrl()));
    }

    private PublishedApp createApp(ConnectCall call, JsonNode body) throws PublishRefusal, InterruptedException {
        ConnectContentFields.requireSupported(body, publishing.nameOf(call.principal()));
        Optional<String> description = ConnectContentFields.description(body);
        Optional<AccessType> access = parseAccessType(body);
        ConnectProcessFields.validate(body);
        requireSameAudience(call, access, AccessType.ACL);
        PublishedApp app = publishing.create(call.requester(), text(body, "name"), text(body, "title"));
        processes.apply(call, app, body);
        if (description.isPresent()) app = publishing.describe(call.requester(), app.guid(), description.get());
        return applyAccessType(call, app, access);
    }

    Answer.Whole get(ConnectCall call) throws PublishRefusal {
        return ok(content(pins.find(call), call.portalUrl()));
    }

    Answer.Whole application(ConnectCall call) throws PublishRefusal {
        return ok(ConnectResponses.application(findApp(call), call.portalUrl()));
    }

    Answer.Whole config(ConnectCall call) throws PublishRefusal {
        String page = ConnectResponses.dashboardUrl(findApp(call), call.portalUrl());
        return ok(object().put("config_url", page).put("logs_url", page + "/logs"));
    }

    Answer.Whole update(ConnectCall call) throws PublishRefusal, IOException, InterruptedException {
        JsonNode body = call.json();
        Optional<AccessType> access = parseAccessType(body);
        ConnectProcessFields.validate(body);
        ConnectPinAccess.requireAcceptedOwnership(call, findApp(call));
        ConnectContentFields.requireSupported(body, findApp(call).publisher());
        Optional<String> description = ConnectContentFields.description(body);
        requireSameAudience(call, access, AccessType.of(findApp(call)));
        PublishedApp app =
                publishing.rename(call.requester(), call.resourceId(), text(body, "name"), text(body, "title"));
        processes.apply(call, app, body);
        if (description.isPresent()) app = publishing.describe(call.requester(), app.guid(), description.get());
        return ok(
                ConnectContentFields.withWarnings(content(applyAccessType(call, app, access), call.portalUrl()), body));
    }

    private Optional<AccessType> parseAccessType(JsonNode body) throws PublishRefusal {
        String word = text(body, "access_type");
        if (word.isEmpty()) return Optional.empty();
        AccessType access = Stream.of(AccessType.values())
                .filter(it -> it.word().equals(word))
                .findFirst()
                .orElseThrow(() -> PublishRefusal.badRequest("access_type: must be `acl`, `logged_in` or `all`"));
        if (access == AccessType.ALL) publishing.requireVisitorsAllowed();
        return Optional.of(access);
    }

    private static void requireSameAudience(ConnectCall call, Optional<AccessType> wanted, AccessType current)
            throws PublishRefusal {
        if (call.requester().isItem() && wanted.orElse(current) != current)
            throw new PublishRefusal(
                    403,
                    "the key of published content cannot change who may read a pin; leave out access_type,"
                            + " and set the audience on the pin's page");
    }

    private PublishedApp applyAccessType(ConnectCall call, PublishedApp found, Optional<AccessType> wanted)
            throws PublishRefusal, InterruptedException {
        if (wanted.isEmpty() || call.requester().isItem()) return found;
        PublishedApp app = publishing.setPublic(call.requester(), found.guid(), wanted.get() == AccessType.ALL);
        if (wanted.get() == AccessType.ALL || app.permissions().everybody() == (wanted.get() == AccessType.LOGGED_IN))
            return app;
        Permissions current = app.permissions();
        return publishing.permit(
                call.requester(),
                app,
                new Permissions(current.owners(), !current.everybody(), current.users(), current.groups()));
    }

    Answer.Whole delete(ConnectCall call) throws PublishRefusal, InterruptedException {
        PublishedApp app = findApp(call);
        publishing.delete(call.requester(), app.guid());
        return PythonPins.deleted(call, app);
    }

    /// Returns the names of the app's environment variables, without their values.
    Answer.Whole variables(ConnectCall call) throws PublishRefusal {
        return ok(findApp(call).variables().values().keySet());
    }

    Answer.Whole setVariables(ConnectCall call) throws PublishRefusal, IOException, InterruptedException {
        JsonNode body = call.json();
        if (!body.isArray())
            throw PublishRefusal.badRequest(
                    "the request body must be a list of objects, each with the fields `name` and `value`");
        Map<String, Optional<SecretValue>> changes = new HashMap<>();
        for (JsonNode variable : body)
            changes.put(
                    text(variable, "name"),
                    variable.hasNonNull("value")
                            ? Optional.of(new SecretValue(text(variable, "value")))
                            : Optional.empty());
        PublishedApp changed = publishing.setVariables(call.requester(), call.resourceId(), changes);
        return ok(changed.variables().values().keySet());
    }

    private ObjectNode content(PublishedApp app, String portal) {
        return processes.addTo(ConnectResponses.content(app, portal), app);
    }

    private PublishedApp findApp(ConnectCall call) throws PublishRefusal {
        return publishing.find(call.principal(), call.resourceId());
    }
}
