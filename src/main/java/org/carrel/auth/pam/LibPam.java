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

/// The functions of libpam that say who somebody is. Platform threads only: modules take as long as they like.
/// Sources: pam_start(3), pam_authenticate(3), pam_acct_mgmt(3), pam_set_item(3); the numbers stand in `_pam_types.h`.
@SuppressWarnings("restricted") // native calls are what this class is for
final class LibPam {
    static final int SUCCESS = 0;

    private static final int TTY = 3;
    private static final int FAIL_DELAY = 10;
    /// PAM_SILENT and PAM_DISALLOW_NULL_AUTHTOK
    private static final int FLAGS = 0x8000 | 1;
    /// more than any of its sentences has
    private static final int WORDS_BYTES = 512;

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

    /// @param proven the password was right, or wasn't asked for, and `code` is about the account
    /// @param delay  to be waited for before anybody hears of it, against guessers
    record Said(boolean proven, int code, String words, Duration delay) {}

    /// @param password empty: only whether the account is open
    static Said ask(PamService service, String account, Optional<String> password) {
        try (Arena arena = Arena.ofConfined()) {
            PamConversation conversation = new PamConversation(arena, password.orElse(""));
            MemorySegment begun = arena.allocate(ADDRESS);
            int code = start(arena, service, account, conversation.function(), begun);
            if (code != SUCCESS) return new Said(false, code, words(code), Duration.ZERO);
            MemorySegment handle = begun.get(ADDRESS, 0);
            try {
                // some modules want one; sshd and cron give theirs such a name, too
                int named = (int) SET_ITEM.invokeExact(handle, TTY, arena.allocateFrom(service.name()));
                int waits = (int) SET_ITEM.invokeExact(handle, FAIL_DELAY, conversation.delayFunction());
                if (named != SUCCESS || waits != SUCCESS) throw new IllegalStateException("libpam is out of memory");
                if (password.isPresent()) code = (int) AUTHENTICATE.invokeExact(handle, FLAGS);
                boolean proven = code == SUCCESS;
                if (proven) code = (int) ACCT_MGMT.invokeExact(handle, FLAGS);
                return new Said(proven, code, words(code), conversation.delay());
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
            Arena arena, PamService service, String account, MemorySegment conversation, MemorySegment begun)
            throws Throwable {
        MemorySegment name = arena.allocateFrom(service.name());
        MemorySegment user = arena.allocateFrom(account);
        if (service.directory().isEmpty()) return (int) START.invokeExact(name, user, conversation, begun);
        // not among the others: Linux-PAM has it since 1.4
        return (int) handle("pam_start_confdir", ADDRESS, ADDRESS, ADDRESS, ADDRESS, ADDRESS)
                .invokeExact(
                        name,
                        user,
                        conversation,
                        arena.allocateFrom(service.directory().get().toString()),
                        begun);
    }

    private static String words(int code) throws Throwable {
        MemorySegment words = (MemorySegment) STRERROR.invokeExact(MemorySegment.NULL, code);
        return words.reinterpret(WORDS_BYTES).getString(0);
    }

    private static MethodHandle handle(String name, MemoryLayout... parameters) {
        return LINKER.downcallHandle(LIBRARY.findOrThrow(name), FunctionDescriptor.of(JAVA_INT, parameters));
    }
}
