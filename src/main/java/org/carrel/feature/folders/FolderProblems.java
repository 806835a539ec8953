package org.carrel.feature.folders;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.carrel.base.Alert;
import org.carrel.base.AlertSource;
import org.carrel.base.AlertType;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reports the most recent failure of each group folder as an alert.
final class FolderProblems implements AlertSource {
    static final AlertType OUTDATED = AlertType.warning(
                    "folder.outdated",
                    "the group folder {folder} is out of date on this node: {cause}",
                    "fix the cause; this node retries automatically")
            .per("folder");
    static final AlertType MISSING = AlertType.error(
                    "folder.missing",
                    "the group folder {folder} is missing from sessions on this node: {cause}",
                    "fix the cause, and ask the members to restart their sessions")
            .per("folder");

    private static final Logger log = LoggerFactory.getLogger(FolderProblems.class);

    private final Map<String, String> reasons = new ConcurrentHashMap<>();
    private final AlertType type;

    FolderProblems(AlertType type) {
        this.type = type;
    }

    void report(String folder, IOException failure) {
        String reason = String.valueOf(failure.getMessage());
        if (!reason.equals(reasons.put(folder, reason)))
            log.warn("could not prepare a group folder folder={} reason={}", folder, reason);
    }

    void clear(String folder) {
        reasons.remove(folder);
    }

    void keepOnly(List<String> folders) {
        reasons.keySet().retainAll(folders);
    }

    @Override
    public List<Alert> activeAlerts() {
        return new TreeMap<>(reasons)
                .entrySet().stream()
                        .limit(MAX_ALERTS)
                        .map(it -> type.with("folder", it.getKey(), "cause", it.getValue()))
                        .toList();
    }
}
