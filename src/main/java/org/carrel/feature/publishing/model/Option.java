package org.carrel.feature.publishing.model;

import java.util.List;
import java.util.function.Predicate;

/// A choice that the owners make for a published item. Its declaration here gives it storage, a REST route, a command
/// and a row on the item's page (ADR 117). The page's texts are the messages `option.NAME` and `option.NAME.hint`.
public sealed interface Option {
    Members ORIGINS =
            new Members("origins", "the websites and items whose pages may call this API", PublishedApp::isApi, true);
    Count RATE_LIMIT = new Count(
            "rate-limit",
            "the calls per minute for each client (default: no limit)",
            PublishedApp::isApi,
            1,
            1_000_000);
    Flag VISITOR_KEY = new Flag(
            "visitor-key",
            "whether this item gets a key while it is open to visitors",
            app -> app.isPublic() && !app.isPin());
    Flag KEYLESS = new Flag(
            "keyless", "whether this public pin can be read without a key", app -> app.isPublic() && app.isPin());
    Members WRITERS = new Members("writers", "the items that may write this pin", PublishedApp::isPin, false);
    Count KEPT_VERSIONS = new Count(
            "kept-versions",
            "the number of versions to keep, besides those in use (default: 10)",
            PublishedApp::isPin,
            2,
            KeptVersions.MAX_VERSIONS);

    List<Option> ALL = List.of(ORIGINS, RATE_LIMIT, VISITOR_KEY, KEYLESS, WRITERS, KEPT_VERSIONS);

    /// The name is stored, so it must never change.
    String name();

    String description();

    /// Selects the items that offer the option. Other items accept it too, because their kind may not be known yet.
    Predicate<PublishedApp> shownFor();

    /// A permission that is off by default.
    record Flag(String name, String description, Predicate<PublishedApp> shownFor) implements Option {}

    /// A positive number. The code that reads it supplies the default.
    record Count(String name, String description, Predicate<PublishedApp> shownFor, int min, int max)
            implements Option {}

    /// The items that have a permission. They are stored by GUID, because the name of a deleted item can be reused.
    /// @param acceptsOrigins whether a [WebOrigin] can be a member too
    record Members(String name, String description, Predicate<PublishedApp> shownFor, boolean acceptsOrigins)
            implements Option {}
}
