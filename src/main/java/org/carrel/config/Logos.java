package org.carrel.config;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.carrel.domain.app.AppId;
import org.carrel.config.catalog.AppCatalog.Logo;

/// Pictures of apps: `logos/<app>.svg`, `.png`, `.jpg` or `.webp` beside the settings file, each at most 512 KiB. They
/// are looked at as they are asked for, so nothing has to be read again when one comes or changes.
record Logos(Path directory) {
    static final int BYTES_MOST = 512 << 10;
    private static final Map<String, String> TYPES = new LinkedHashMap<>();

    static {
        TYPES.put("svg", "image/svg+xml");
        TYPES.put("png", "image/png");
        TYPES.put("jpg", "image/jpeg");
        TYPES.put("webp", "image/webp");
    }

    Optional<Logo> of(AppId app) {
        for (String ending : TYPES.keySet()) {
            Optional<Logo> logo = at(directory.resolve(app + "." + ending));
            if (logo.isPresent()) return logo;
        }
        return Optional.empty();
    }

    static boolean isPicture(String name) {
        return TYPES.containsKey(ending(name));
    }

    /// @return empty when it isn't there, can't be read or is too large
    static Optional<Logo> at(Path file) {
        String type = TYPES.get(ending(file.toString()));
        return type != null && isFit(file) ? Optional.of(new Logo(file, type)) : Optional.empty();
    }

    private static String ending(String name) {
        return name.substring(name.lastIndexOf('.') + 1);
    }

    private static boolean isFit(Path file) {
        try {
            return Files.isRegularFile(file) && Files.isReadable(file) && Files.size(file) <= BYTES_MOST;
        } catch (IOException gone) {
            return false;
        }
    }
}
