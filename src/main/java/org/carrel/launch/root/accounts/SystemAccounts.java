package org.carrel.launch.root.accounts;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.io.IOException;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.carrel.launch.root.host.Libc;
import org.carrel.launch.root.host.SessionDirectory.FileOwner;

/// Looks up system accounts through the machine's name services, such as files or LDAP. This class is thread-safe.
/// Sources: getpwnam_r(3), getpwuid_r(3). In the 64-bit glibc `struct passwd`, the offsets are 0 for the name, 16 for
/// the uid, 20 for the gid, 32 for the home and 40 for the shell.
public final class SystemAccounts {
    private static final int BUFFER_BYTES = 16 << 10;
    /// A size that exceeds `struct passwd` on every Linux system.
    private static final int ENTRY_BYTES = 128;
    /// The lowest uid of a personal account. Lower uids, including root, are always treated as reserved, regardless
    /// of the machine's configuration.
    public static final int MIN_UID = 1_000;
    /// The overflow uid, which the kernel uses for users that it cannot map.
    private static final int NOBODY = 65_534;

    private static final int UID_OFFSET = 16;
    private static final int GID_OFFSET = 20;
    private static final int HOME_OFFSET = 32;
    private static final int SHELL_OFFSET = 40;
    /// The shell of an account whose shell field is empty. Source: passwd(5).
    public static final String DEFAULT_SHELL = "/bin/sh";
    /// The shell of a user who has no system account.
    public static final String ASSIGNED_SHELL = Files.isExecutable(Path.of("/bin/bash")) ? "/bin/bash" : DEFAULT_SHELL;
    /// The results of getpwnam_r(3) that can mean an unknown name: 0, ENOENT, ESRCH, EBADF and EPERM.
    private static final Set<Integer> NOT_FOUND = Set.of(0, 2, 3, 9, 1);

    private static final Pattern UID_MIN_PATTERN = Pattern.compile("(?m)^\\s*UID_MIN\\s+([0-9]{1,9})\\b");

    private static final MethodHandle BY_NAME = handle("getpwnam_r", ADDRESS);
    private static final MethodHandle BY_UID = handle("getpwuid_r", JAVA_INT);

    private SystemAccounts() {}

    public record Account(String name, int uid, int gid, Path home, String shell) {
        public FileOwner owner() {
            return new FileOwner(uid, gid);
        }

        public Account withHome(Path other) {
            return new Account(name, uid, gid, other, shell);
        }

        /// Returns whether this is a regular user's account, and not reserved for the operating system or for
        /// Carrel.
        public boolean isPersonal() {
            return uid >= minUid() && uid != NOBODY && !Uids.isInCarrelRange(uid);
        }
    }

    public static Optional<Account> named(String name) {
        try {
            return find(name);
        } catch (IOException unavailable) {
            return Optional.empty();
        }
    }

    /// Returns the account, or empty if no account has this name.
    /// @throws IOException if the name service fails. The account may or may not exist.
    @SuppressWarnings("restricted")
    static Optional<Account> find(String name) throws IOException {
        return Libc.callIo(arena -> {
            MemorySegment entry = arena.allocate(ENTRY_BYTES, 8);
            MemorySegment found = arena.allocate(ADDRESS);
            int failed = (int) BY_NAME.invokeExact(
                    arena.allocateFrom(name), entry, arena.allocate(BUFFER_BYTES), (long) BUFFER_BYTES, found);
            if (!NOT_FOUND.contains(failed))
                throw new IOException("could not look up the system account " + name + " (name service error " + failed
                        + "); try again later");
            return failed == 0 && found.get(ADDRESS, 0).address() != 0 ? account(entry) : Optional.empty();
        });
    }

    /// Returns the names in `/etc/passwd` that equal this name, ignoring case. Other sources cannot be listed.
    static List<String> localSpellingsOf(String name) throws IOException {
        return Files.readAllLines(Path.of("/etc/passwd"), StandardCharsets.ISO_8859_1).stream()
                .map(line -> line.substring(0, Math.max(0, line.indexOf(':'))))
                .filter(name::equalsIgnoreCase)
                .distinct()
                .toList();
    }

    /// Returns whether the uid is in the range for personal accounts, without looking up the account.
    public static boolean isInPersonalRange(int uid) {
        return uid >= MIN_UID && uid != NOBODY && !Uids.isInCarrelRange(uid);
    }

    public static Optional<Account> of(int uid) {
        return lookUp(uid, SystemAccounts::account);
    }

    /// Returns the name of a uid, even if its account has no usable home.
    public static Optional<String> nameOf(int uid) {
        return lookUp(uid, entry -> Optional.of(text(entry.get(ADDRESS, 0))).filter(name -> !name.isEmpty()));
    }

    private static <T> Optional<T> lookUp(int uid, Function<MemorySegment, Optional<T>> reader) {
        return Libc.call(arena -> {
            MemorySegment entry = arena.allocate(ENTRY_BYTES, 8);
            MemorySegment found = arena.allocate(ADDRESS);
            int failed = (int) BY_UID.invokeExact(uid, entry, arena.allocate(BUFFER_BYTES), (long) BUFFER_BYTES, found);
            return failed == 0 && found.get(ADDRESS, 0).address() != 0 ? reader.apply(entry) : Optional.empty();
        });
    }

    private static Optional<Account> account(MemorySegment entry) {
        String name = text(entry.get(ADDRESS, 0));
        String home = text(entry.get(ADDRESS, HOME_OFFSET));
        if (name.isEmpty() || !home.startsWith("/")) return Optional.empty();
        String shell = text(entry.get(ADDRESS, SHELL_OFFSET));
        return Optional.of(new Account(
                name,
                entry.get(JAVA_INT, UID_OFFSET),
                entry.get(JAVA_INT, GID_OFFSET),
                Path.of(home),
                shell.isEmpty() ? DEFAULT_SHELL : shell));
    }

    @SuppressWarnings("restricted")
    private static String text(MemorySegment at) {
        return at.address() == 0 ? "" : at.reinterpret(BUFFER_BYTES).getString(0);
    }

    private static int minUid() {
        try {
            Matcher matcher =
                    UID_MIN_PATTERN.matcher(Files.readString(Path.of("/etc/login.defs"), StandardCharsets.ISO_8859_1));
            return matcher.find() ? Math.max(MIN_UID, Integer.parseInt(matcher.group(1))) : MIN_UID;
        } catch (IOException none) {
            return MIN_UID;
        }
    }

    private static MethodHandle handle(String name, MemoryLayout key) {
        return Libc.function(name, FunctionDescriptor.of(JAVA_INT, key, ADDRESS, ADDRESS, JAVA_LONG, ADDRESS));
    }
}
