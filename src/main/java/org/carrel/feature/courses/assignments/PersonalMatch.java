package org.carrel.feature.courses.assignments;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.carrel.base.json.Json;
import org.carrel.domain.Excerpts;
import org.carrel.domain.text.Message;

/// A file that needs confirmation, and the reason.
/// @param reason `summary`, `identical`, `contains`, `unassigned` or `folder`
/// @param users the user names of the students whom the file concerns, shortened with an ellipsis
record PersonalMatch(String path, String reason, List<String> users) {
    private static final int MAX_FILES_IN_TEXT = 30;
    private static final int MAX_FILES_IN_LIST = 200;
    private static final int MAX_PATH_LENGTH = 120;
    private static final int MAX_USERS = 5;

    static PersonalMatch of(OutgoingFile file, String reason, List<String> users) {
        List<String> listed = new ArrayList<>(users.subList(0, Math.min(users.size(), MAX_USERS)));
        if (users.size() > MAX_USERS) listed.add("…");
        return new PersonalMatch(Excerpts.printable(file.path(), MAX_PATH_LENGTH), reason, listed);
    }

    /// The text is for scripts. Pages show the value `matches`, which is a JSON array of the first matches.
    static Message describe(List<PersonalMatch> matches, String code) {
        List<PersonalMatch> first = matches.stream()
                .sorted(Comparator.comparing(PersonalMatch::path))
                .limit(MAX_FILES_IN_LIST)
                .toList();
        String paths = first.stream()
                .map(PersonalMatch::path)
                .limit(MAX_FILES_IN_TEXT)
                .collect(Collectors.joining(", ", "", matches.size() > MAX_FILES_IN_TEXT ? ", …" : ""));
        Message message = Message.of(
                "work.personal-files",
                "students would get files that seem to be another student's work or feedback ({count}): {files};"
                        + " remove these files, or confirm them with the code {code}",
                matches.size(),
                paths,
                code);
        Map<String, String> values = new HashMap<>(message.values());
        values.put("matches", Json.text(first));
        return new Message(message.key(), values, message.parts(), message.text());
    }
}
