package org.carrel.domain.portal;

import static org.carrel.domain.Require.require;

import java.util.List;
import java.util.Optional;

/// The house whose portal it is.
/// @param name      at the head of each page and in its title, 1 to 40 characters
/// @param logo      absolute path of its picture; empty: Carrel's mark
/// @param accent    of links and buttons; empty: Carrel's green
/// @param languages that readers may choose from, the first for who wants none of them; empty: all there are
/// @param contact   whom to ask, at most 200 characters, may be empty
public record Branding(
        String name, Optional<String> logo, Optional<AccentColor> accent, List<String> languages, String contact) {
    public static final int NAME_MOST = 40;
    public static final int CONTACT_MOST = 200;
    public static final Branding USUAL = new Branding("Carrel", Optional.empty(), Optional.empty(), List.of(), "");

    public Branding {
        require(
                !name.isBlank() && name.length() <= NAME_MOST,
                "the portal name must have 1 to " + NAME_MOST + " characters");
        require(contact.length() <= CONTACT_MOST, "the contact text must have at most " + CONTACT_MOST + " characters");
        languages = List.copyOf(languages);
    }
}
