package org.carrel.auth.pam;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.SymbolLookup;
import java.lang.invoke.MethodHandle;
import java.time.Duration;
import java.util.Optional;

/// Calls the authentication functions of libpam. Use this class only on platform threads, because a PAM module can
/// block indefinitely.
///
/// Sources: pam_start(3), pam_authenticate(3), pam_acct_mgmt(3) and pam_set_item(3). The constants are from
/// `_pam_types.h`.
@SuppressWarnings("restricted") // This class exists to make native calls.
final class LibPam {
    static final int SUCCESS = 0;

    private static final int TTY = 3;
    private static final int FAIL_DELAY = 10;
    /// Combines PAM_SILENT and PAM_DISALLOW_NULL_AUTHTOK.
    private static final int FLAGS = 0x8000 | 1;
    /// Every message from pam_strerror is shorter than this.
    private static final int MAX_MESSAGE_BYTES = 512;

    private static final Linker LINKER = Linker.nativeLinker();
    private static final SymbolLookup LIBRARY = SymbolLookup.libraryLookup("libpam.so.0", Arena.global());
    private static final MethodHandle START = handle("pam_start", ADDRESS, ADDRESS, ADDRESS, ADDRESS);
    private static final MethodHandle SET_ITEM = handle("pam_set_item", ADDRESS, JAVA_INT, ADDRESS);
    private static final MethodHandle AUTHENTICATE = handle("pam_authenticate", ADDRESS, JAVA_INT);
    private static final MethodHandle ACCT_MGMT = handle("pam_acct_mgmt", ADDRESS, JAVA_INT);
    private static final MethodHandle END = handle("pam_end", ADDRESS, JAVA_INT);
    private static final MethodHandle STRERROR = LINKER.downcallHandle(
            LIBRARY.findOrThrow("pam_strerror"), FunctionDescriptor.of(ADDRESS, ADDRESS, JAVA_INT));

    private LibPam() {}

    /// @param authenticated true if the password was correct or was not checked. In that case, `code` is the result
    ///     of the account check
    /// @param delay how long to wait before reporting the result, to slow down password guessing
    record Result(boolean authenticated, int code, String message, Duration delay) {}

    /// Checks the password and the account.
    /// @param password the password, or empty to check only that the account is active
    static Result check(PamService service, String account, Optional<String> password) {
        try (Arena arena = Arena.ofConfined()) {
            PamConversation conversation = new PamConversation(arena, password.orElse(""));
            MemorySegment handlePointer = arena.allocate(ADDRESS);
            int code = start(arena, service, account, conversation.function(), handlePointer);
            if (code != SUCCESS) return new Result(false, code, message(code), Duration.ZERO);
            MemorySegment handle = handlePointer.get(ADDRESS, 0);
            try {
                // Some modules require a terminal name. sshd and cron also pass a placeholder.
                int ttyResult = (int) SET_ITEM.invokeExact(handle, TTY, arena.allocateFrom(service.name()));
                int delayResult = (int) SET_ITEM.invokeExact(handle, FAIL_DELAY, conversation.delayFunction());
                if (ttyResult != SUCCESS || delayResult != SUCCESS)
                    throw new IllegalStateException("libpam is out of memory");
                if (password.isPresent()) code = (int) AUTHENTICATE.invokeExact(handle, FLAGS);
                boolean authenticated = code == SUCCESS;
                if (authenticated) code = (int) ACCT_MGMT.invokeExact(handle, FLAGS);
                return new Result(authenticated, code, message(code), conversation.delay());
            } finally {
                int ignored = (int) END.invokeExact(handle, code);
            }
        } catch (RuntimeException | Error e) {
            throw e;
        } catch (Throwable e) {
            throw new IllegalStateException(e);
        }
    }

    private static int start(
            Arena arena, PamService service, String account, MemorySegment conversation, MemorySegment handlePointer)
            throws Throwable {
        MemorySegment name = arena.allocateFrom(service.name());
        MemorySegment user = arena.allocateFrom(account);
        if (service.directory().isEmpty()) return (int) START.invokeExact(name, user, conversation, handlePointer);
        // This function is looked up only when needed, because Linux-PAM versions before 1.4 lack it.
        return (int) handle("pam_start_confdir", ADDRESS, ADDRESS, ADDRESS, ADDRESS, ADDRESS)
                .invokeExact(
                        name,
                        user,
                        conversation,
                        arena.allocateFrom(service.directory().get().toString()),
                        handlePointer);
    }

    private static String message(int code) throws Throwable {
        MemorySegment message = (MemorySegment) STRERROR.invokeExact(MemorySegment.NULL, code);
        return message.reinterpret(MAX_MESSAGE_BYTES).getString(0);
    }

    private static MethodHandle handle(String name, MemoryLayout... parameters) {
        return LINKER.downcallHandle(LIBRARY.findOrThrow(name), FunctionDescriptor.of(JAVA_INT, parameters));
    }
}
