package org.carrel.launch.root.host;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.io.IOException;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;

/// Finds access control lists (ACLs) that a copy must not simply drop. The group bits of a file with an ACL are the
/// ACL's mask, so without the ACL the whole group would get them. Sources: acl(5), and Linux's `posix_acl_xattr.h`.
public final class AccessAcls extends SimpleFileVisitor<Path> {
    private static final MethodHandle LGETXATTR =
            Libc.function("lgetxattr", FunctionDescriptor.of(JAVA_LONG, ADDRESS, ADDRESS, ADDRESS, JAVA_LONG));
    private static final int HEADER_BYTES = 4;
    private static final int ENTRY_BYTES = 8;
    /// The tags of named users, of the file's group and of named groups.
    private static final int MASKED_TAGS = 0x02 | 0x04 | 0x08;
    private static final int MASK_TAG = 0x10;

    private boolean isFound;

    private AccessAcls() {}

    /// Returns whether an ACL in this tree gives anybody fewer rights than the group bits say.
    public static boolean anyRestricts(Path directory) throws IOException {
        AccessAcls search = new AccessAcls();
        Files.walkFileTree(directory.resolve("."), search);
        return search.isFound;
    }

    @Override
    public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes attributes) {
        return visitFile(directory, attributes);
    }

    @Override
    public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
        isFound = restricts(file);
        return isFound ? FileVisitResult.TERMINATE : FileVisitResult.CONTINUE;
    }

    /// Members may delete files during the search.
    @Override
    public FileVisitResult visitFileFailed(Path file, IOException failure) {
        return FileVisitResult.CONTINUE;
    }

    private static boolean restricts(Path file) {
        return Libc.call(arena -> {
            MemorySegment path = arena.allocateFrom(file.toString());
            MemorySegment name = arena.allocateFrom("system.posix_acl_access");
            long size = (long) LGETXATTR.invokeExact(path, name, MemorySegment.NULL, 0L);
            if (size <= 0) return false;
            MemorySegment acl = arena.allocate(size);
            long read = (long) LGETXATTR.invokeExact(path, name, acl, size);
            return read != size || restricts(acl.asByteBuffer().order(ByteOrder.LITTLE_ENDIAN));
        });
    }

    private static boolean restricts(ByteBuffer acl) {
        int mask = 0;
        int lacking = 0;
        for (int at = HEADER_BYTES; at + ENTRY_BYTES <= acl.limit(); at += ENTRY_BYTES) {
            int tag = acl.getShort(at);
            int rights = acl.getShort(at + Short.BYTES);
            if (tag == MASK_TAG) mask = rights;
            if ((tag & MASKED_TAGS) != 0) lacking |= ~rights;
        }
        return (mask & lacking) != 0;
    }
}
