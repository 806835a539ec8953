package org.carrel.feature.publishing.build;

import com.fasterxml.jackson.databind.JsonNode;

/// The code cells that the publisher of a notebook hides from its readers.
enum HiddenInput {
    NONE,
    /// The cells that have the tag `hide_input`.
    TAGGED,
    ALL;

    /// The runtime property of a notebook's release. COMPAT(0.10.0): Releases from Carrel 0.10.0 and earlier lack it.
    static final String PROPERTY = "hidden-input";

    /// @param jupyter the manifest's field of that name
    static HiddenInput read(JsonNode jupyter) {
        if (isSet(jupyter.path("hide_all_input"))) return ALL;
        return isSet(jupyter.path("hide_tagged_input")) ? TAGGED : NONE;
    }

    /// An unclear value, such as `"yes"`, hides the code, because showing it cannot be undone.
    private static boolean isSet(JsonNode flag) {
        return !flag.isMissingNode() && !flag.isNull() && flag.asBoolean(true);
    }
}
