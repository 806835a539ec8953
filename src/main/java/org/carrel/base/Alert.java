package org.carrel.base;

import java.util.Locale;
import java.util.Map;

/// A problem that needs an administrator's attention. Create alerts with an [AlertType].
/// @param message describes the problem
/// @param next what the administrator should do, in English. Pages translate it by the key `KEY.next`
/// @param subject distinguishes problems that have the same key. It does not change while the problem lasts
/// @param isClusterWide whether nodes that report the same key and subject mean the same problem
public record Alert(Message message, String next, Severity severity, String subject, boolean isClusterWide) {
    public enum Severity {
        /// Carrel works, but something should be corrected.
        WARNING,
        /// Users cannot work, or data or access rights are at risk.
        ERROR;

        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /// Creates an alert that has no [AlertType] yet.
    public Alert(String about, String what, String next) {
        this(new Message(about + ".other", Map.of(), what), next, Severity.WARNING, "", false);
    }

    public String key() {
        return message.key();
    }

    /// Returns the category, which is the first part of the key.
    public String about() {
        return key().split("\\.", 2)[0];
    }

    public String what() {
        return message.text();
    }
}
