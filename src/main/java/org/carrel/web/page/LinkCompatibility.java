package org.carrel.web.page;

import java.util.Optional;

/// Keeps the links of a system that Carrel has replaced working. A feature provides this when it opens.
///
/// @param defaultUrl the base URL to which unknown paths are redirected, without a trailing `/`
/// @param wholeLinks whether all query parameters of an app link are passed to the app
public record LinkCompatibility(Optional<String> defaultUrl, boolean wholeLinks) {
    public static final LinkCompatibility NONE = new LinkCompatibility(Optional.empty(), false);
}
