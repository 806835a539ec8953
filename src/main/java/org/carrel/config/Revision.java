package org.carrel.config;

import java.nio.file.Path;
import org.carrel.base.yaml.SettingsReport;
import org.carrel.base.yaml.SettingsTree.Fields;
import org.carrel.base.yaml.SettingsTrees;

/// One version of the cluster's settings and apps, as this node has received it.
/// @param id distinguishes revisions that have the same number
/// @param settings the settings for this node's role
/// @param appsDirectory the absolute path of the unpacked apps. Its entries may be links, so that an unchanged app
///     keeps its path in the next revision
public record Revision(long number, String id, SharedSettings settings, String appsDirectory) {

    /// Combines this revision with the local settings in a node's own file. Local keys in the revision are ignored.
    /// @param files the directory that holds the revision's files
    Fields combine(Fields own, Path files, SettingsSchema schema, SettingsReport.Collector findings) {
        Fields shared = new SettingScopes(schema, settings.parse(toString(), findings)).shared(true);
        try {
            shared = SettingsTrees.replace(shared, (_, text) -> text.with(resolve(text.value(), files)));
        } catch (IllegalArgumentException invalid) {
            findings.error(shared.where(), String.valueOf(invalid.getMessage()));
        }
        return new SettingScopes(schema, own).addLocalTo(shared);
    }

    private String resolve(String value, Path files) {
        if (value.startsWith(SharedSettings.FILE_PREFIX))
            return files.resolve(value.substring(SharedSettings.FILE_PREFIX.length()))
                    .toString();
        if (value.startsWith(SharedSettings.APPS_PREFIX))
            return AppsDirectory.realPath(Path.of(appsDirectory, value.substring(SharedSettings.APPS_PREFIX.length())))
                    .toString();
        return value;
    }

    @Override
    public String toString() {
        return "revision " + number;
    }
}
