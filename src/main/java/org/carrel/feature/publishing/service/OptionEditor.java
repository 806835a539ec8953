package org.carrel.feature.publishing.service;

import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.carrel.domain.text.Message;
import org.carrel.feature.publishing.model.Approval;
import org.carrel.feature.publishing.model.Option;
import org.carrel.feature.publishing.model.PublishedApp;
import org.carrel.feature.publishing.model.WebOrigin;
import org.carrel.feature.publishing.service.Publishing.Actor;

/// Changes an item's options as a user typed them. Only an owner can grant a permission. An administrator can also
/// take permissions away and set numbers.
public record OptionEditor(Publishing publishing, PublishedAppStore apps, ItemOptions options) {
    private static final int MAX_QUOTED_CHARS = 100;

    /// @param value `on` or `off` for a flag, a number for a count, or `default` for either
    public void set(Actor actor, String item, String name, String value) throws PublishRefusal {
        PublishedApp app = publishing.findChangeable(actor, item);
        switch (named(name)) {
            case Option.Flag flag -> {
                if (!value.matches("on|off|default"))
                    throw PublishRefusal.badRequest(name + " must be on or off, not " + quoted(value));
                if (value.equals("on")) publishing.findOwned(actor, app.guid());
                options.set(app.guid(), flag, value.equals("on"));
            }
            case Option.Count count -> options.set(app.guid(), count, number(count, value));
            case Option.Members _ -> throw PublishRefusal.badRequest(name + " is a list; add or remove its entries");
        }
        publishing.auditChange(actor, app, name, value);
    }

    /// Leaves the other members alone, so that concurrent changes by other owners are kept.
    public void changeList(Actor actor, String item, String name, List<String> add, List<String> remove)
            throws PublishRefusal {
        PublishedApp app = add.isEmpty() ? publishing.findChangeable(actor, item) : publishing.findOwned(actor, item);
        if (!(named(name) instanceof Option.Members list))
            throw PublishRefusal.badRequest(name + " is not a list; give it a value");
        if (list.equals(Option.WRITERS) && !add.isEmpty() && !ItemRights.canBePin(app))
            throw PublishRefusal.badRequest("only a pin can have writers, and " + app.app() + " is not a pin");
        Set<String> added = members(list, add);
        Set<String> removed = members(list, remove);
        options.change(app.guid(), list, added, removed);
        if (list.equals(Option.WRITERS) && !added.isEmpty())
            options.approve(
                    app.guid(),
                    actor.who().person(),
                    added.stream().map(Approval.Subject::writer).toList());
        for (String member : removed) publishing.auditChange(actor, app, name, "removed " + nameOf(member));
        for (String member : added) publishing.auditChange(actor, app, name, "added " + nameOf(member));
    }

    /// Returns the members of a list as users type them.
    public List<String> memberNames(PublishedApp app, Option.Members list) {
        return options.members(app.guid(), list).stream()
                .map(this::nameOf)
                .sorted()
                .toList();
    }

    private String nameOf(String member) {
        return apps.find(member).map(PublishedApp::contentName).orElse(member);
    }

    private static Option named(String name) throws PublishRefusal {
        for (Option option : Option.ALL) if (option.name().equals(name)) return option;
        throw PublishRefusal.badRequest("there is no option " + quoted(name) + "; use one of "
                + Option.ALL.stream().map(Option::name).collect(Collectors.joining(", ")));
    }

    private static OptionalInt number(Option.Count option, String value) throws PublishRefusal {
        if (value.equals("default")) return OptionalInt.empty();
        int number = value.matches("[0-9]{1,9}") ? Integer.parseInt(value) : -1;
        if (number < option.min() || number > option.max())
            throw PublishRefusal.badRequest(option.name() + " must be a number from " + option.min() + " to "
                    + option.max() + " or \"default\", not " + quoted(value));
        return OptionalInt.of(number);
    }

    private Set<String> members(Option.Members list, List<String> typed) throws PublishRefusal {
        if (typed.size() > ItemOptions.MAX_MEMBERS_EVER)
            throw PublishRefusal.badRequest("a list can have at most " + ItemOptions.MAX_MEMBERS + " entries");
        Set<String> members = new TreeSet<>();
        for (String entry : typed)
            members.add(WebOrigin.parse(entry)
                    .filter(_ -> list.acceptsOrigins())
                    .or(() -> guidOf(entry))
                    .orElseThrow(() -> PublishRefusal.badRequest(unknownMember(list, entry))));
        return members;
    }

    private Optional<String> guidOf(String name) {
        return apps.all().stream()
                .filter(app -> name.equals(app.guid()) || name.equals(app.contentName()))
                .map(PublishedApp::guid)
                .findFirst();
    }

    private static Message unknownMember(Option.Members list, String entry) {
        return list.acceptsOrigins()
                ? Message.of(
                        "option.unknown-origin",
                        "{entry} is not an origin or a published item; use an address without a path, such as https://example.org, or the NAME in /content/NAME/",
                        quoted(entry))
                : Message.of(
                        "option.unknown-item",
                        "{entry} is not a published item; use the NAME in /content/NAME/",
                        quoted(entry));
    }

    private static String quoted(String typed) {
        return "\""
                + typed.substring(0, Math.min(typed.length(), MAX_QUOTED_CHARS)).replaceAll("\\p{C}", "?") + "\"";
    }
}
