package org.carrel.domain.portal;

import static org.carrel.domain.Require.require;

import java.util.List;
import java.util.Optional;

/// The branding of the organization that operates the portal.
/// @param name the name in each page's header and title, 1 to 40 characters
/// @param logo the absolute path of the logo, or empty for Carrel's logo
/// @param accent the color of links and buttons, or empty for Carrel's green
/// @param languages the languages that users can select, of which the first is the fallback. An empty list allows all
///     languages
/// @param contact the support contact, at most 200 characters; may be empty
public record Branding(
        String name, Optional<String> logo, Optional<AccentColor> accent, List<String> languages, String contact) {
    public static final int MAX_NAME_LENGTH = 40;
    public static final int MAX_CONTACT_LENGTH = 200;
    public static final Branding DEFAULT = new Branding("Carrel", Optional.empty(), Optional.empty(), List.of(), "");

    public Branding {
        require(
                !name.isBlank() && name.length() <= MAX_NAME_LENGTH,
                "the portal name must have 1 to " + MAX_NAME_LENGTH + " characters");
        require(
                contact.length() <= MAX_CONTACT_LENGTH,
                "the contact text must have at most " + MAX_CONTACT_LENGTH + " characters");
        languages = List.copyOf(languages);
    }
}
