package org.carrel.feature.courses.assignments;

import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import org.carrel.base.RandomBytes;
import org.carrel.domain.user.AccountId;
import org.carrel.feature.files.api.HomePath;

/// Files that students get after the handout: a correction or feedback. A supplement never changes. The component
/// names are stored and must not change.
/// @param id the date and a random part, which students see in file names
/// @param recipients for feedback, the subfolder that each account gets, or an empty string for all files. A
///     correction has no recipients, because it also goes to students who join later
/// @param names the first files of a correction
public record Supplement(
        Instant expires,
        String id,
        AccountId author,
        Instant created,
        Map<String, String> recipients,
        List<String> names) {
    private static final int ID_BYTES = 3;

    public Supplement {
        recipients = Map.copyOf(recipients);
        names = List.copyOf(names);
    }

    static Supplement of(
            Assignment assignment, AccountId author, Instant now, Map<String, String> recipients, List<String> names) {
        String id = LocalDate.ofInstant(now, ZoneOffset.UTC) + "-" + RandomBytes.hex(ID_BYTES);
        return new Supplement(assignment.definition().expires(), id, author, now, recipients, names);
    }

    boolean corrects() {
        return recipients.isEmpty();
    }

    boolean goesTo(AccountId student) {
        return corrects() || recipients.containsKey(student.value());
    }

    /// Returns where the corrected file goes if the student has changed the original.
    HomePath correctedName(String path) {
        return labeled(path, "corrected");
    }

    /// Returns where an unchanged original goes when the corrected file takes its name.
    HomePath formerName(String path) {
        return labeled(path, "before");
    }

    /// The result keeps the extension, and is never hidden.
    private HomePath labeled(String path, String label) {
        int start = path.lastIndexOf('/') + 1;
        String name = path.substring(start).replaceFirst("^\\.", "");
        int dot = name.contains(".") ? name.lastIndexOf('.') : name.length();
        return new HomePath(
                path.substring(0, start) + name.substring(0, dot) + "." + label + "-" + id + name.substring(dot));
    }

    Supplement merged(Supplement other) {
        return other.created.isBefore(created) ? other : this;
    }
}
