package org.carrel.launch.root.host;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.FunctionDescriptor;
import java.lang.invoke.MethodHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Sets a directory's default access control list (ACL), which replaces the umask for new files. `setfacl` is often
/// not installed. Sources: acl(5), and Linux's `posix_acl_xattr.h` for the format.
public final class DefaultAcl {
    private static final Logger log = LoggerFactory.getLogger(DefaultAcl.class);
    private static final MethodHandle LSETXATTR =
            Libc.function("lsetxattr", FunctionDescriptor.of(JAVA_INT, ADDRESS, ADDRESS, ADDRESS, JAVA_LONG, JAVA_INT));
    private static final int VERSION = 2;
    private static final short OWNER = 0x01;
    private static final short GROUP = 0x04;
    private static final short OTHERS = 0x20;
    private static final int NO_ID = -1;

    private DefaultAcl() {}

    /// Lets the group write to new files. Only system accounts need this, so a file system without ACLs is accepted.
    public static void shareWithGroup(Path directory) {
        ByteBuffer acl =
                ByteBuffer.allocate(4 + 3 * 8).order(ByteOrder.LITTLE_ENDIAN).putInt(VERSION);
        acl.putShort(OWNER).putShort((short) 7).putInt(NO_ID);
        acl.putShort(GROUP).putShort((short) 7).putInt(NO_ID);
        acl.putShort(OTHERS).putShort((short) 0).putInt(NO_ID);
        int result = Libc.call(arena -> (int) LSETXATTR.invokeExact(
                arena.allocateFrom(directory.toString()),
                arena.allocateFrom("system.posix_acl_default"),
                arena.allocateFrom(JAVA_BYTE, acl.array()),
                (long) acl.capacity(),
                0));
        if (result != 0) log.debug("could not set a default ACL, so each user's umask applies directory={}", directory);
    }
}
