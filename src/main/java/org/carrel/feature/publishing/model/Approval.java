package org.carrel.feature.publishing.model;

import org.carrel.domain.Digest;
import org.carrel.domain.app.Variables;
import org.carrel.domain.user.AccountId;

/// Records which owner last made a choice that affects a content key. The choice counts only while that account is an
/// owner (ADR 114). The component names and the subjects' names are a storage format.
public record Approval(AccountId owner, String revision) {
    /// @param name an item has one approval for each name
    /// @param revision identifies the value that the owner chose
    public record Subject(String name, String revision) {
        public static Subject deployment(AppVersion version, boolean activates) {
            return new Subject(activates ? "live" : "preview", Integer.toString(version.id()));
        }

        public static Subject variable(Variables variables, String name) {
            return new Subject("$" + name, variables.revisions().getOrDefault(name, ""));
        }

        /// A manual run has its own approval, so that it does not replace the schedule's.
        public static Subject parameters(Digest values, boolean ofSchedule) {
            return new Subject(ofSchedule ? "schedule parameters" : "run parameters", values.value());
        }

        public static Subject writer(String item) {
            return new Subject("writer " + item, "");
        }
    }
}
