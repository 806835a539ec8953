package org.carrel.tools.demo;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.carrel.auth.file.PasswordHash;
import org.carrel.auth.file.UsersFileContent;
import org.carrel.base.file.FileModes;
import org.carrel.domain.user.UserId;

/// Names the demo's users, and writes their users file.
public final class DemoUsers {
    static final UserId ADA = new UserId("ada");
    static final UserId BEN = new UserId("ben");
    static final UserId ADMIN = new UserId("admin");
    /// The members of the largest class. Twelve sessions start within half a minute on two cores.
    static final List<UserId> STUDENTS = IntStream.rangeClosed(1, 12)
            .mapToObj(number -> new UserId("student" + number))
            .toList();

    private DemoUsers() {}

    /// Writes the demo's accounts and the given students, who all have the same password.
    public static void write(DemoSettings demo, PasswordHash hash, List<UserId> students) throws IOException {
        List<String> lines = Stream.concat(
                        demo.accounts().stream(),
                        students.stream().map(student -> new DemoSettings.Account(student, Set.of("users"))))
                .map(account -> UsersFileContent.line(account.user(), hash, account.groups()))
                .toList();
        Path file = demo.settings().signIn().usersFile();
        Files.createDirectories(file.getParent());
        Files.deleteIfExists(file);
        Files.createFile(file, FileModes.of("rw-r-----"));
        Files.write(file, lines, StandardCharsets.UTF_8);
    }

    /// Returns a hash of the password. If the users file already contains a matching hash, returns that hash.
    /// Hashing again would use a new salt, and a changed hash signs the users out.
    static PasswordHash hashOf(String password, Path file) throws IOException {
        if (!Files.isReadable(file)) return PasswordHash.of(password);
        return UsersFileContent.parse(Files.readString(file)).entries().values().stream()
                .map(UsersFileContent.Entry::hash)
                .distinct()
                .filter(hash -> hash.matches(password))
                .findFirst()
                .orElseGet(() -> PasswordHash.of(password));
    }
}
