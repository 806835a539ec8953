package org.carrel.feature.publishing.model;

import static org.carrel.domain.Require.require;

import java.util.Set;
import java.util.stream.Stream;
import org.carrel.domain.app.AppId;

/// The names of a published app.
/// @param name the name that the publishing client supplied and uses for lookups. It may be empty and has at most
///     `MAX_NAME_LENGTH` characters
/// @param title the title that the publishing client supplied. It may be empty and has at most `MAX_TITLE_LENGTH`
///     characters
/// @param app the app's ID in the catalog and in URLs
public record AppNames(String name, String title, AppId app) {
    public static final int MAX_NAME_LENGTH = 64;
    /// The maximum length of a title, which matches Posit Connect.
    public static final int MAX_TITLE_LENGTH = 1024;

    private static final int MAX_DISPLAY_LENGTH = 80;

    public AppNames {
        require(name.length() <= MAX_NAME_LENGTH, "an app name can have at most " + MAX_NAME_LENGTH + " characters");
        require(
                title.length() <= MAX_TITLE_LENGTH,
                "an app title can have at most " + MAX_TITLE_LENGTH + " characters");
        require(
                (name + title).chars().noneMatch(Character::isISOControl),
                "an app name or title must be a single line of text");
    }

    /// Creates the names with an unused app ID that is derived from the name or the title.
    public static AppNames of(String name, String title, Set<AppId> taken) {
        AppId derived = AppId.nearest(name).or(() -> AppId.nearest(title)).orElse(new AppId("app"));
        AppId trimmed = new AppId(derived.value().replaceFirst("-+$", ""));
        return new AppNames(name, title, trimmed.uniqueAmong(taken));
    }

    /// Returns the name to display, truncated to fit on a tile.
    public String displayName() {
        String whole = Stream.of(title, name, app.value())
                .map(String::strip)
                .filter(it -> !it.isEmpty())
                .findFirst()
                .orElseThrow();
        if (whole.length() <= MAX_DISPLAY_LENGTH) return whole;
        int end = MAX_DISPLAY_LENGTH - 1;
        return whole.substring(0, Character.isLowSurrogate(whole.charAt(end)) ? end - 1 : end) + "…";
    }
}
