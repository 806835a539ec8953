package org.carrel.feature.publishing.details;

import static org.carrel.feature.publishing.web.PublishedRoutes.APP_PATH;
import static org.carrel.feature.publishing.web.PublishedRoutes.caller;
import static org.carrel.feature.publishing.web.PublishedRoutes.mapRefusals;
import static org.carrel.feature.publishing.web.PublishedRoutes.mutatingRoute;
import static org.carrel.feature.publishing.web.PublishedRoutes.readingRoute;

import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.stream.Stream;
import org.carrel.base.http.Answer;
import org.carrel.feature.publishing.model.Option;
import org.carrel.feature.publishing.model.PublishedApp;
import org.carrel.feature.publishing.service.OptionEditor;
import org.carrel.feature.publishing.service.PublishRefusal;
import org.carrel.web.rest.ApiCall;
import org.carrel.web.rest.Route;

/// Provides the REST endpoints for the options of a published item.
public record OptionResources(OptionEditor editor) {
    private static final String OPTIONS = APP_PATH + "/options";

    public List<Route> routes() {
        return List.of(
                readingRoute(Route.get(OPTIONS, "showPublishedOptions", "Get the options of a published item"))
                        .answers(200, PublishedOptions.class, "all options")
                        .handledBy(mapRefusals(this::show)),
                mutatingRoute(Route.post(OPTIONS, "setPublishedOption", "Change one option of a published item"))
                        .requestBody(PublishedOptionRequest.class)
                        .answers(200, PublishedOptions.class, "all options after the change")
                        .handledBy(mapRefusals(this::change)));
    }

    private Answer change(ApiCall call) throws PublishRefusal, IOException {
        String guid = editor.publishing()
                .findChangeable(caller(call), call.pathParameter("app"))
                .guid();
        PublishedOptionRequest request = call.body(PublishedOptionRequest.class);
        List<String> add = Objects.requireNonNullElse(request.add(), List.of());
        List<String> remove = Objects.requireNonNullElse(request.remove(), List.of());
        if (Stream.concat(add.stream(), remove.stream()).anyMatch(Objects::isNull))
            throw call.refuse(400, "the entries of a list must be strings");
        String name = Objects.requireNonNullElse(request.name(), "");
        String value = request.value();
        if (value == null) editor.changeList(caller(call), guid, name, add, remove);
        else if (add.isEmpty() && remove.isEmpty()) editor.set(caller(call), guid, name, value);
        else throw call.refuse(400, "give either a value, or entries to add and remove");
        return show(call);
    }

    private Answer show(ApiCall call) throws PublishRefusal {
        PublishedApp app = editor.publishing().find(call.caller(), call.pathParameter("app"));
        return ApiCall.json(
                200,
                new PublishedOptions(
                        Option.ALL.stream().map(it -> describe(app, it)).toList()));
    }

    private PublishedOption describe(PublishedApp app, Option option) {
        String name = option.name();
        String text = option.description();
        boolean applies = option.shownFor().test(app);
        return switch (option) {
            case Option.Flag flag -> {
                boolean isOn = editor.options().isOn(app.guid(), flag);
                yield new PublishedOption(
                        name, text, "flag", applies, applies || isOn, isOn ? "on" : "off", null, null, null);
            }
            case Option.Count count -> {
                OptionalInt number = editor.options().number(app.guid(), count);
                String value = number.isPresent() ? Integer.toString(number.getAsInt()) : "default";
                yield new PublishedOption(
                        name,
                        text,
                        "number",
                        applies,
                        applies || number.isPresent(),
                        value,
                        null,
                        count.min(),
                        count.max());
            }
            case Option.Members list -> {
                List<String> members = editor.memberNames(app, list);
                yield new PublishedOption(
                        name, text, "list", applies, applies || !members.isEmpty(), null, members, null, null);
            }
        };
    }
}
