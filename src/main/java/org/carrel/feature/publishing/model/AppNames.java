package org.carrel.feature.publishing.model;

import static org.carrel.domain.Require.require;

import java.util.Set;
import java.util.stream.Stream;
import org.carrel.domain.app.AppId;

/// What a published app is called.
/// @param name  as its client said it, and looks it up; may be empty, at most `NAME_MOST` characters
/// @param title as its client said it; may be empty, at most `TITLE_MOST` characters
/// @param app   in the catalog, and so in its address
public record AppNames(String name, String title, AppId app) {
    public static final int NAME_MOST = 64;
    /// as Posit Connect has it
    public static final int TITLE_MOST = 1024;

    private static final int SHOWN_MOST = 80;

    public AppNames {
        require(name.length() <= NAME_MOST, "an app name can have at most " + NAME_MOST + " characters");
        require(title.length() <= TITLE_MOST, "an app title can have at most " + TITLE_MOST + " characters");
        require(
                (name + title).chars().noneMatch(Character::isISOControl),
                "an app name or title must be a single line of text");
    }

    /// With an address that is near to what people call it, and nobody else's.
    public static AppNames of(String name, String title, Set<AppId> taken) {
        AppId near = AppId.nearest(name).or(() -> AppId.nearest(title)).orElse(new AppId("app"));
        AppId trimmed = new AppId(near.value().replaceFirst("-+$", ""));
        return new AppNames(name, title, trimmed.unlike(taken));
    }

    /// as it fits on a tile
    public String shown() {
        String whole = Stream.of(title, name, app.value())
                .map(String::strip)
                .filter(it -> !it.isEmpty())
                .findFirst()
                .orElseThrow();
        if (whole.length() <= SHOWN_MOST) return whole;
        int end = SHOWN_MOST - 1;
        return whole.substring(0, Character.isLowSurrogate(whole.charAt(end)) ? end - 1 : end) + "…";
    }
}
