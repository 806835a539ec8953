package org.carrel.feature.publishing.connect;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.carrel.base.http.Answer;
import org.carrel.domain.access.AccessPolicy;
import org.carrel.domain.access.AccessRule;
import org.carrel.domain.access.Credential;
import org.carrel.domain.access.Requester;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.UserId;
import org.carrel.feature.publishing.model.AppVersion;
import org.carrel.feature.publishing.model.PublishedApp;
import org.carrel.feature.publishing.model.VersionHistory;
import org.carrel.feature.publishing.service.PublishRefusal;
import org.carrel.feature.publishing.service.Publishing;

/// Decides what the read-only endpoints show. The `pins` packages call them for users who may only read a pin, and
/// publishing clients call them for an app's owners. Source: `R/board_connect.R` in pins 1.4.
record ConnectPinAccess(Publishing publishing) {
    /// `pins` sends the default `User-Agent` of httr. Publishing clients send their own names.
    private static final Pattern PINS_CLIENT = Pattern.compile("\\bhttr2?/");

    boolean publishes(ConnectCall call) {
        return publishing.mayPublish(call.principal())
                && AccessPolicy.allows(Requester.of(Credential.TOKEN, call.principal()), AccessRule.PUBLISH_TOKEN);
    }

    /// Returns the pin or the managed app that the path names. All other items appear not to exist.
    PublishedApp find(ConnectCall call) throws PublishRefusal {
        for (PublishedApp pin : publishing.readablePins(call.principal()))
            if (pin.guid().equals(call.resourceId())) return pin;
        if (publishes(call)) return publishing.find(call.principal(), call.resourceId());
        throw new PublishRefusal(404, "the pin does not exist, or you do not have access to it");
    }

    /// Returns the pins that a search by name may find. A publishing client deploys to whatever it finds, so it
    /// must not find other users' pins.
    List<PublishedApp> findableByName(ConnectCall call) {
        return isPinsClient(call) || !publishes(call) ? publishing.readablePins(call.principal()) : List.of();
    }

    List<PublishedApp> search(ConnectCall call) {
        String text = call.request().parameters().getOrDefault("search", "").toLowerCase(Locale.ROOT);
        return publishing.readablePins(call.principal()).stream()
                .filter(PublishedApp::isPin)
                .filter(pin -> (pin.publisher() + "/" + pin.names().name() + "\n"
                                + pin.names().title())
                        .toLowerCase(Locale.ROOT)
                        .contains(text))
                .toList();
    }

    /// Returns the publisher of an item that the caller can see. The response does not reveal which other users exist.
    Answer.Whole publisher(ConnectCall call) throws PublishRefusal {
        String name = call.resourceId();
        if (visible(call).noneMatch(app -> app.publisher().value().equals(name)))
            throw new PublishRefusal(404, "user not found");
        return ConnectResponses.ok(user(name));
    }

    /// Searches among the caller and the publishers of the items that the caller can see. All are on the first page.
    Answer.Whole users(ConnectCall call) throws PublishRefusal {
        String prefix = call.request().parameters().getOrDefault("prefix", "");
        int page = call.number("page_number", 1);
        List<ObjectNode> users = Stream.concat(
                        Stream.of(publishing.nameOf(call.principal())),
                        visible(call).map(PublishedApp::publisher))
                .map(UserId::value)
                .filter(name -> name.startsWith(prefix))
                .distinct()
                .sorted()
                .map(ConnectPinAccess::user)
                .toList();
        return ConnectResponses.ok(
                Map.of("results", page == 1 ? users : List.of(), "current_page", page, "total", users.size()));
    }

    private static ObjectNode user(String name) {
        return ConnectResponses.object().put("guid", name).put("username", name);
    }

    /// Returns the pins that the caller may read, and the apps that the caller manages.
    Stream<PublishedApp> visible(ConnectCall call) {
        Map<String, PublishedApp> byGuid = new LinkedHashMap<>();
        publishing.readablePins(call.principal()).forEach(pin -> byGuid.put(pin.guid(), pin));
        if (publishes(call)) publishing.managed(call.principal()).forEach(app -> byGuid.put(app.guid(), app));
        return byGuid.values().stream();
    }

    /// Rejects a write by an owner who has never deployed the pin. `pins` writes to any pin that has the requested
    /// name, so another user could otherwise collect the caller's data by making the caller an owner without
    /// asking.
    static void requireAcceptedOwnership(ConnectCall call, PublishedApp app) throws PublishRefusal {
        Owner user = call.principal().user();
        VersionHistory history = app.history();
        if (call.requester().isItem()) return;
        if (!isPinsClient(call) || history.built().noneMatch(AppVersion::isPin)) return;
        if (app.authors().contains(user)
                || history.deployments().stream().anyMatch(it -> it.by().equals(user))) return;
        throw PublishRefusal.conflict("this pin belongs to " + app.publisher()
                + ". To write your own pin, use the name " + user
                + "/NAME. To write to this pin, first confirm that you share it: carrel published use " + app.app()
                + " " + history.live().map(AppVersion::number).orElse(1));
    }

    private static boolean isPinsClient(ConnectCall call) {
        return call.request()
                .head()
                .header("User-Agent")
                .filter(PINS_CLIENT.asPredicate())
                .isPresent();
    }
}
