package org.carrel.feature.courses.assignments;

import java.io.IOException;
import java.io.InputStream;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.carrel.domain.user.AccountId;
import org.carrel.feature.files.api.FileFailure;
import org.carrel.feature.files.api.FileSource;
import org.carrel.feature.files.api.HomePath;
import org.jspecify.annotations.Nullable;

/// Applies a correction to a student's folder. No step overwrites or deletes a file, because the student may save it at
/// any moment. An interrupted correction can be repeated.
record Corrections(CourseStorage storage, BaselineReader baselines) {
    private enum State {
        ABSENT,
        CORRECT,
        UNTOUCHED,
        CHANGED
    }

    void apply(Assignment assignment, Supplement correction, AccountId student)
            throws IOException, InterruptedException {
        CourseFile source = CourseFile.supplement(assignment, correction);
        Baseline earlier = baselines.before(assignment, correction.created());
        Baseline latest = baselines.before(assignment, Instant.MAX);
        HomePath folder = assignment.definition().studentFolder();
        Map<String, HomePath> names = new HashMap<>();
        List<String> untouched = new ArrayList<>();
        for (var file : baselines.hashesOf(source).entrySet()) {
            String path = file.getKey();
            // A later correction brings a newer version.
            if (!latest.isNewest(path, file.getValue())) continue;
            State state = stateOf(student, inside(folder, path), file.getValue(), it -> earlier.contains(path, it));
            if (state == State.CORRECT) continue;
            names.put(path, state == State.ABSENT ? new HomePath(path) : correction.correctedName(path));
            if (state == State.UNTOUCHED) untouched.add(path);
        }
        if (!names.isEmpty()) storage.require(source).copyFiles(storage.homes().files(), names, student, folder);
        for (String path : untouched) {
            HomePath file = inside(folder, path);
            // The student may have saved the file during the copy.
            if (stateOf(student, file, null, it -> earlier.contains(path, it)) != State.UNTOUCHED) continue;
            renameUnlessTaken(
                    student, file, inside(folder, correction.formerName(path).value()));
            renameUnlessTaken(
                    student, inside(folder, correction.correctedName(path).value()), file);
        }
    }

    private State stateOf(AccountId student, HomePath file, @Nullable Long correct, Predicate<Long> wasHandedOut)
            throws IOException, InterruptedException {
        try (InputStream content = storage.homes().files().read(student, file, FileSource.HOME)) {
            Long hash = Fingerprint.hash(content);
            if (hash.equals(correct)) return State.CORRECT;
            return wasHandedOut.test(hash) ? State.UNTOUCHED : State.CHANGED;
        } catch (FileFailure failed) {
            if (failed.reason() == FileFailure.Reason.UNAVAILABLE) throw failed;
            return failed.reason() == FileFailure.Reason.NOT_FOUND ? State.ABSENT : State.CHANGED;
        }
    }

    private void renameUnlessTaken(AccountId student, HomePath from, HomePath to)
            throws IOException, InterruptedException {
        try {
            storage.homes().files().rename(student, from, to);
        } catch (FileFailure failed) {
            if (failed.reason() != FileFailure.Reason.EXISTS) throw failed;
        }
    }

    private static HomePath inside(HomePath folder, String path) {
        return new HomePath(folder.value() + "/" + path);
    }
}
