package org.carrel.feature.publishing.connect;

import static org.carrel.feature.publishing.connect.ConnectAnswers.object;
import static org.carrel.feature.publishing.connect.ConnectAnswers.ok;
import static org.carrel.feature.publishing.connect.ConnectCall.text;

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
import org.carrel.domain.app.SecretValue;
import org.carrel.feature.publishing.model.Permissions;
import org.carrel.feature.publishing.model.PublishedApp;
import org.carrel.base.http.Answer;
import org.carrel.feature.publishing.service.PublishRefusal;
import org.carrel.feature.publishing.service.Publishing;

/// Finding, making and changing an app.
record ContentCalls(Publishing publishing) {
    private static final String NAME_FILTER = "filter=name:";
    private static final int PAGE = 100;

    Answer.Whole list(ConnectCall call) throws PublishRefusal {
        return ok(owned(call, Optional.ofNullable(call.request().parameters().get("name"))).stream()
                .map(app -> ConnectAnswers.content(app, call.portal()))
                .toList());
    }

    Answer.Whole listApplications(ConnectCall call) throws PublishRefusal {
        List<PublishedApp> all = owned(call, nameFilter(call.request().head().query()));
        ObjectNode page = object();
        ArrayNode shown = page.putArray("applications");
        all.stream()
                .skip(call.number("start", call.number("offset", 0)))
                .limit(call.number("count", PAGE))
                .forEach(app -> shown.add(ConnectAnswers.application(app, call.portal())));
        return ok(page.put("count", shown.size()).put("total", all.size()).put("continuation", ""));
    }

    /// Of several parameters `filter`.
    private static Optional<String> nameFilter(String query) throws PublishRefusal {
        try {
            return Arrays.stream(query.split("&"))
                    .map(pair -> URLDecoder.decode(pair, StandardCharsets.UTF_8))
                    .filter(pair -> pair.startsWith(NAME_FILTER))
                    .map(pair -> pair.substring(NAME_FILTER.length()))
                    .findFirst();
        } catch (IllegalArgumentException broken) {
            throw new PublishRefusal(
                    400,
                    "the query string contains invalid percent-encoding;"
                            + " choose an app name without the `%` character");
        }
    }

    /// Clients overwrite the first that they find by a name. So an administrator finds no more than others, and an app
    /// of one's own making comes before one that a colleague has given the same name.
    private List<PublishedApp> owned(ConnectCall call, Optional<String> name) throws PublishRefusal {
        List<PublishedApp> owned = publishing.managed(call.who()).stream()
                .filter(app -> app.owners().contains(call.who().user()))
                .filter(app -> name.map(app.names().name()::equals).orElse(true))
                .sorted(Comparator.comparing(
                        app -> !app.publisher().equals(call.who().user())))
                .toList();
        return name.isEmpty() || owned.isEmpty() ? owned : joined(call, owned);
    }

    /// Anybody can be named an owner without being asked. A name alone must not put their code and secrets there.
    private static List<PublishedApp> joined(ConnectCall call, List<PublishedApp> named) throws PublishRefusal {
        List<PublishedApp> joined = named.stream()
                .filter(app -> app.authors().contains(call.who().user()))
                .toList();
        if (!joined.isEmpty()) return joined;
        PublishedApp app = named.getFirst();
        throw new PublishRefusal(
                409,
                app.publisher() + " already has an app with this name, and you are one of the app's owners."
                        + " The first time that you publish to that app, specify the app ID " + app.guid()
                        + " (use appId, --app-id or --app, depending on your client)."
                        + " To create your own app, choose a different name");
    }

    Answer.Whole create(ConnectCall call) throws PublishRefusal, IOException, InterruptedException {
        return ok(ConnectAnswers.content(made(call), call.portal()));
    }

    Answer.Whole createApplication(ConnectCall call) throws PublishRefusal, IOException, InterruptedException {
        return ok(ConnectAnswers.application(made(call), call.portal()));
    }

    private PublishedApp made(ConnectCall call) throws PublishRefusal, IOException, InterruptedException {
        JsonNode wanted = call.json();
        Optional<Boolean> everybody = everybody(wanted);
        return open(call, publishing.create(call.asker(), text(wanted, "name"), text(wanted, "title")), everybody);
    }

    Answer.Whole one(ConnectCall call) throws PublishRefusal {
        return ok(ConnectAnswers.content(named(call), call.portal()));
    }

    Answer.Whole application(ConnectCall call) throws PublishRefusal {
        return ok(ConnectAnswers.application(named(call), call.portal()));
    }

    Answer.Whole config(ConnectCall call) throws PublishRefusal {
        String page = ConnectAnswers.dashboardUrl(named(call), call.portal());
        return ok(object().put("config_url", page).put("logs_url", page + "/logs"));
    }

    Answer.Whole change(ConnectCall call) throws PublishRefusal, IOException, InterruptedException {
        JsonNode wanted = call.json();
        Optional<Boolean> everybody = everybody(wanted);
        PublishedApp app = publishing.rename(call.asker(), call.subject(), text(wanted, "name"), text(wanted, "title"));
        return ok(ConnectAnswers.content(open(call, app, everybody), call.portal()));
    }

    private static Optional<Boolean> everybody(JsonNode wanted) throws PublishRefusal {
        return switch (text(wanted, "access_type")) {
            case "" -> Optional.empty();
            case "acl" -> Optional.of(false);
            case "logged_in" -> Optional.of(true);
            default ->
                throw new PublishRefusal(
                        400,
                        "access_type: must be `acl` or `logged_in`, because published apps require users to sign in");
        };
    }

    private PublishedApp open(ConnectCall call, PublishedApp app, Optional<Boolean> everybody)
            throws PublishRefusal, InterruptedException {
        Permissions now = app.permissions();
        if (everybody.orElse(now.everybody()) == now.everybody()) return app;
        return publishing.permit(
                call.asker(), app, new Permissions(now.owners(), !now.everybody(), now.users(), now.groups()));
    }

    Answer.Whole delete(ConnectCall call) throws PublishRefusal, InterruptedException {
        publishing.delete(call.asker(), call.subject());
        return ok(object());
    }

    /// Their names alone.
    Answer.Whole variables(ConnectCall call) throws PublishRefusal {
        return ok(named(call).variables().values().keySet());
    }

    Answer.Whole setVariables(ConnectCall call) throws PublishRefusal, IOException, InterruptedException {
        JsonNode wanted = call.json();
        if (!wanted.isArray())
            throw new PublishRefusal(
                    400, "the request body must be a list of objects, each with the fields `name` and `value`");
        Map<String, Optional<SecretValue>> changes = new HashMap<>();
        for (JsonNode one : wanted)
            changes.put(
                    text(one, "name"),
                    one.hasNonNull("value") ? Optional.of(new SecretValue(text(one, "value"))) : Optional.empty());
        PublishedApp changed = publishing.setVariables(call.asker(), call.subject(), changes);
        return ok(changed.variables().values().keySet());
    }

    private PublishedApp named(ConnectCall call) throws PublishRefusal {
        return publishing.find(call.who(), call.subject());
    }
}
