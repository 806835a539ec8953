package org.carrel.base;

import java.util.Locale;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.text.Message;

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

        /// A word that only a later version knows counts as an error.
        public static Severity of(String word) {
            return WARNING.word().equals(word) ? WARNING : ERROR;
        }

        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /// Returns this alert in a form that means the same problem on every node.
    public Alert reportedBy(NodeName node) {
        return isClusterWide ? this : new Alert(message, next, severity, subject + "@" + node, true);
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
