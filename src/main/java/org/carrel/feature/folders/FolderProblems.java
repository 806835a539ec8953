package org.carrel.feature.folders;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.carrel.base.Alert;
import org.carrel.base.AlertSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reports the most recent failure of each group folder as an alert.
final class FolderProblems implements AlertSource {
    private static final Logger log = LoggerFactory.getLogger(FolderProblems.class);

    private final Map<String, String> reasons = new ConcurrentHashMap<>();
    private final String effect;
    private final String advice;

    /// @param effect completes the sentence "the group folder NAME ..."
    FolderProblems(String effect, String advice) {
        this.effect = effect;
        this.advice = advice;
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
                        .map(it -> new Alert(
                                "folder",
                                "the group folder " + it.getKey() + " " + effect + ": " + it.getValue(),
                                advice))
                        .toList();
    }
}
