package org.carrel.web.page;

import java.util.Optional;

/// The settings that keep old links working after Carrel has replaced another system. A feature provides these settings
/// at startup.
/// @param defaultUrl the base URL to which unknown paths are redirected, without a trailing `/`
/// @param wholeLinks whether all query parameters of an app link are passed to the app
public record LinkCompatibility(Optional<String> defaultUrl, boolean wholeLinks) {
    public static final LinkCompatibility NONE = new LinkCompatibility(Optional.empty(), false);
}
