package org.carrel.server;

import java.util.List;
import org.carrel.base.Alert;
import org.carrel.base.AlertSource;
import org.carrel.config.catalog.AppCatalog;

/// Collects the drivers' alerts about the configured apps.
record KindAlerts(KindRegistry kinds, AppCatalog catalog) implements AlertSource {
    @Override
    public List<Alert> activeAlerts() {
        return catalog.ids().stream()
                .flatMap(id -> catalog.definition(id).stream())
                .flatMap(app -> kinds.alerts(app).stream())
                .limit(MAX_ALERTS)
                .toList();
    }

    @Override
    public Cost cost() {
        return Cost.READS_FILES;
    }
}
