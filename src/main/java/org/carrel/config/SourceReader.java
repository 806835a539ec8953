package org.carrel.config;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.carrel.base.yaml.InvalidValueException;
import org.carrel.base.yaml.SectionReader;
import org.carrel.domain.Excerpts;
import org.carrel.domain.app.Source;

/// Reads the settings that define where an app's files come from: `source` and the keys that depend on it.
final class SourceReader {

    private SourceReader() {}

    /// @param base the directory against which a relative path is resolved
    static Optional<Source> read(SectionReader section, Path base) {
        List<String> prepare = section.get(AppKeys.PREPARE);
        Optional<String> address = section.value(AppKeys.SOURCE, text -> address(section, text, base));
        Optional<String> revision = section.find(AppKeys.REVISION);
        Optional<Source.Branch> branch = branch(section);
        String folder = section.find(AppKeys.FOLDER).orElse("");
        if (!section.has(AppKeys.SOURCE)) {
            section.forbid(
                    List.of(AppKeys.REVISION, AppKeys.PREPARE, AppKeys.BRANCH, AppKeys.FOLDER),
                    "can only be used when `source` is set");
            return Optional.empty();
        }
        if (section.has(AppKeys.PATH))
            section.error(AppKeys.SOURCE, "cannot be used with `path`; set only one of the two");
        if (address.isEmpty()) return Optional.empty();
        if (section.has(AppKeys.BRANCH)) {
            section.forbid(List.of(AppKeys.REVISION), "cannot be used with `branch`; set only one of the two");
            if (!Source.isArchive(address.get()))
                return branch.map(_ -> new Source(address.get(), "", prepare, folder, branch));
            section.error(AppKeys.BRANCH, "cannot be used with an archive; set `revision` instead");
            return Optional.empty();
        }
        if (revision.filter(it -> Source.isRevision(address.get(), it)).isEmpty()) {
            String what = Source.isArchive(address.get())
                    ? "the archive's SHA-256 checksum (64 hex digits, from sha256sum FILE)"
                    : "a full commit ID (40 hex digits, from git rev-parse HEAD)";
            section.error(
                    section.has(AppKeys.REVISION) ? AppKeys.REVISION : AppKeys.SOURCE,
                    (section.has(AppKeys.REVISION) ? "must be " : "requires `revision` to be set to ") + what
                            + ", so that every node runs the same code"
                            + (Source.isArchive(address.get()) ? "" : "; to deploy a branch, set `branch` instead"));
            return Optional.empty();
        }
        return Optional.of(new Source(address.get(), revision.get(), prepare, folder, Optional.empty()));
    }

    private static Optional<Source.Branch> branch(SectionReader section) {
        Optional<Duration> interval = section.find(AppKeys.FOLLOW);
        if (!section.has(AppKeys.BRANCH))
            section.forbid(List.of(AppKeys.FOLLOW), "can only be used when `branch` is set");
        return section.value(AppKeys.BRANCH, name -> {
            if (!Source.Branch.isName(name))
                throw new InvalidValueException("must be the name of a Git branch, such as main", name);
            return new Source.Branch(name, interval);
        });
    }

    static String folder(String text) {
        String folder = text.replaceFirst("/$", "");
        if (!Source.isFolder(folder))
            throw new InvalidValueException("must be a relative path inside the source, such as apps/geyser", text);
        return folder;
    }

    private static String address(SectionReader section, String text, Path base) {
        String address = text.contains("://")
                ? text
                : section.fileAt(AppKeys.SOURCE, base, text).toString();
        if (!Source.isAddress(address))
            throw new InvalidValueException(
                    "must be a path, or the URL of a Git repository or archive (with no password in the URL), such"
                            + " as https://git.example.org/app.git",
                    Excerpts.withoutCredentials(text));
        return address;
    }
}
