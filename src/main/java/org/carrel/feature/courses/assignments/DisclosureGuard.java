package org.carrel.feature.courses.assignments;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.carrel.base.Digests;
import org.carrel.base.audit.Audit;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.AccountId;
import org.carrel.feature.courses.api.CourseMember;
import org.carrel.feature.files.api.FileEntries;
import org.carrel.feature.files.api.FileEntry;
import org.carrel.feature.files.api.FileTree;
import org.jspecify.annotations.Nullable;

/// Keeps one student's work and feedback from the other students. Nothing that students have received can be
/// withdrawn, so every handout, correction and feedback passes this check first (ADR 137).
record DisclosureGuard(CourseStorage storage, PersonalFiles personalFiles) {
    private static final int CODE_BYTES = 6;

    /// The students who get a file.
    sealed interface Recipients {
        /// This includes the students who join later.
        record WholeClass() implements Recipients {}

        record Only(List<CourseMember> students) implements Recipients {}
    }

    /// The files must not be sent unless the staff member repeats the request with the code in the message.
    static final class Unconfirmed extends IOException implements Message.Carrier {
        final int status;
        private final Message message;

        Unconfirmed(int status, Message message) {
            super(message.text());
            this.status = status;
            this.message = message;
        }

        @Override
        public Message message() {
            return message;
        }
    }

    /// What the staff member has confirmed. Both numbers are 0 if the files needed no confirmation.
    /// @param files how many files seem to be personal
    /// @param uncompared how many archives and folders of feedback were not compared
    record Confirmed(int files, int uncompared) {
        static final Confirmed NOTHING = new Confirmed(0, 0);

        Audit.Entry addTo(Audit.Entry entry) {
            Audit.Entry result = files == 0 ? entry : entry.with("confirmed-files", files);
            return uncompared == 0 ? result : result.with("confirmed-uncompared", uncompared);
        }
    }

    /// @param folder the files, in their author's home
    /// @param recipientsOf returns who gets the file with this path, or empty if the file is not sent
    /// @param confirmation the code of an earlier refusal
    Confirmed check(
            String course,
            FilePlace folder,
            FolderLimit limit,
            Function<String, Optional<Recipients>> recipientsOf,
            @Nullable String confirmation)
            throws IOException, InterruptedException {
        List<OutgoingFile> files = scan(folder, limit, recipientsOf);
        List<Assignment> known = assignmentsKnownTo(folder.account(), course);
        PersonalFiles.Found found = personalFiles.find(
                course,
                known,
                files.stream().flatMap(it -> it.contents().stream()).collect(Collectors.toSet()));
        Set<String> names = studentNames(course, known);
        List<OutgoingFile> personal = new ArrayList<>();
        List<PersonalMatch> matches = new ArrayList<>();
        boolean hasOnlyOwnFiles = true;
        for (OutgoingFile file : files) {
            Recipients recipients = recipientsOf.apply(file.path()).orElseThrow();
            // Work can always return to its author, whatever it contains.
            if (belongsTo(recipients, found.owners().getOrDefault(file.hash(), Set.of()))) continue;
            hasOnlyOwnFiles = false;
            Optional<PersonalMatch> match = matchOf(file, folder, recipients, found.owners(), names);
            if (match.isEmpty()) continue;
            personal.add(file);
            matches.add(match.get());
        }
        // The second code is given out after the first, and confirms no match that is found later.
        String listedCode = codeOf(contentsOf(personal));
        String uncomparedCode = codeOf(contentsOf(personal) + contentsOf(files));
        if (hasOnlyOwnFiles) return Confirmed.NOTHING;
        int uncompared = found.unread().size() + found.pending().size();
        Confirmed confirmed = new Confirmed(personal.size(), uncompared);
        if (uncomparedCode.equals(confirmation)) return confirmed;
        if (!personal.isEmpty() && !listedCode.equals(confirmation))
            throw new Unconfirmed(400, PersonalMatch.describe(matches, listedCode));
        if (!found.unread().isEmpty())
            throw new Unconfirmed(
                    409,
                    Message.of(
                            "work.not-compared",
                            "could not read {path} to check that the files contain no student's work; try again"
                                    + " later, or confirm the files with the code {code}",
                            found.unread().getFirst().path().value(),
                            uncomparedCode));
        if (!found.pending().isEmpty())
            throw new Unconfirmed(
                    409,
                    Message.of(
                            "work.still-comparing",
                            "Carrel is still reading {path} to check that the files contain no student's work; try"
                                    + " again in a few minutes, or confirm the files with the code {code}",
                            found.pending().getFirst().path().value(),
                            uncomparedCode));
        return confirmed;
    }

    private List<OutgoingFile> scan(
            FilePlace folder, FolderLimit limit, Function<String, Optional<Recipients>> recipientsOf)
            throws IOException, InterruptedException {
        List<OutgoingFile> files = new ArrayList<>();
        var scanner = new OutgoingFile.Scanner();
        try (FileTree tree = folder.openTree(storage.homes().files())) {
            FileEntries entries = limit.select(tree);
            for (var next = entries.next(); next.isPresent(); next = entries.next()) {
                FileEntry entry = next.get().entry();
                String path = entry.path().value();
                if (entry.type() == FileEntry.Type.FILE
                        && recipientsOf.apply(path).isPresent())
                    files.add(scanner.scan(path, next.get().content()));
            }
        }
        return files;
    }

    /// Lecturers reuse last year's folders, so this includes the author's other courses, even deleted ones.
    private List<Assignment> assignmentsKnownTo(AccountId author, String course) {
        List<Assignment> known = new ArrayList<>();
        storage.store().all().collect(Collectors.groupingBy(Assignment::course)).forEach((id, assignments) -> {
            if (id.equals(course)
                    || storage.rosters().staff(id).stream()
                            .anyMatch(it -> it.account().equals(author))
                    || assignments.stream().anyMatch(it -> hasCopyOf(it, author))) known.addAll(assignments);
        });
        return known;
    }

    private boolean hasCopyOf(Assignment assignment, AccountId author) {
        return assignment.definition().author().equals(author)
                || CourseFile.archives(assignment).map(storage::holderOf).anyMatch(author::equals)
                || storage.store().supplementsOf(assignment).stream()
                        .anyMatch(it -> it.author().equals(author));
    }

    /// Includes the students who have left the course or were removed.
    private Set<String> studentNames(String course, List<Assignment> known) {
        Set<String> names = new HashSet<>();
        storage.rosters().students(course).forEach(it -> names.add(it.user().externalName()));
        for (Assignment assignment : known)
            if (assignment.course().equals(course))
                for (AccountId student : storage.store().allStudents(assignment))
                    names.add(student.originalName().externalName());
        // A student who has become an assistant has own folders with that name.
        storage.rosters().staff(course).forEach(it -> names.remove(it.user().externalName()));
        return names;
    }

    private static Optional<PersonalMatch> matchOf(
            OutgoingFile file,
            FilePlace folder,
            Recipients recipients,
            Map<Long, Set<AccountId>> owners,
            Set<String> studentNames) {
        if (file.hasSummary()) return Optional.of(PersonalMatch.of(file, "summary", List.of()));
        boolean isPersonal = false;
        Set<String> users = new TreeSet<>();
        for (long content : file.contents()) {
            Set<AccountId> students = owners.get(content);
            if (students == null || belongsTo(recipients, students)) continue;
            isPersonal = true;
            students.forEach(it -> users.add(it.originalName().externalName()));
        }
        if (isPersonal) {
            String reason = owners.containsKey(file.hash()) ? "identical" : "contains";
            return Optional.of(PersonalMatch.of(file, users.isEmpty() ? "unassigned" : reason, List.copyOf(users)));
        }
        // Marked work matches nothing until it has been returned, so only its folder's name can reveal it.
        return Stream.of((folder.path().value() + "/" + file.path()).split("/"))
                .filter(name -> studentNames.contains(name) && !isOnlyFor(name, recipients))
                .findFirst()
                .map(name -> PersonalMatch.of(file, "folder", List.of(name)));
    }

    private static boolean belongsTo(Recipients recipients, Set<AccountId> owners) {
        return recipients instanceof Recipients.Only(var members)
                && members.stream().allMatch(it -> owners.contains(it.account()));
    }

    private static boolean isOnlyFor(String name, Recipients recipients) {
        return recipients instanceof Recipients.Only(var members)
                && members.stream().allMatch(it -> it.user().externalName().equals(name));
    }

    /// A code depends on the contents, so it does not confirm a file that is added or changed later.
    private static String codeOf(String contents) {
        return HexFormat.of().formatHex(Digests.sha256(contents), 0, CODE_BYTES);
    }

    private static String contentsOf(List<OutgoingFile> files) {
        Map<String, List<Long>> contents = new TreeMap<>();
        files.forEach(
                it -> contents.put(it.path(), it.contents().stream().sorted().toList()));
        return contents.toString();
    }
}
