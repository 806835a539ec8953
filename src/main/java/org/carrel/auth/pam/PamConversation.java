package org.carrel.auth.pam;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.time.Duration;
import java.time.temporal.ChronoUnit;

/// Responds to the prompts of PAM modules. Every prompt for hidden input receives the password. A prompt for visible
/// input, such as a one-time code, fails the conversation.
///
/// The style in `struct pam_message` and the text in `struct pam_response` are both at offset 0. Sources: pam_conv(3)
/// and pam_fail_delay(3).
@SuppressWarnings("restricted")
final class PamConversation {
    private static final int BUF_ERR = 5;
    private static final int CONV_ERR = 19;
    /// The value of PAM_MAX_NUM_MSG.
    private static final int MAX_MESSAGES = 32;
    private static final int PROMPT_ECHO_OFF = 1;
    private static final int ERROR_MSG = 3;
    private static final int TEXT_INFO = 4;
    private static final long RESPONSE_BYTES = 16;

    private static final Linker LINKER = Linker.nativeLinker();
    private static final MethodHandle CALLOC = handle("calloc", FunctionDescriptor.of(ADDRESS, JAVA_LONG, JAVA_LONG));
    private static final MethodHandle STRDUP = handle("strdup", FunctionDescriptor.of(ADDRESS, ADDRESS));
    private static final FunctionDescriptor CONVERSE =
            FunctionDescriptor.of(JAVA_INT, JAVA_INT, ADDRESS, ADDRESS, ADDRESS);
    private static final FunctionDescriptor DELAY = FunctionDescriptor.ofVoid(JAVA_INT, JAVA_INT, ADDRESS);

    private final Arena arena;
    private final MemorySegment password;
    private Duration delay = Duration.ZERO;

    /// @param arena must stay open until the PAM transaction ends
    PamConversation(Arena arena, String password) {
        this.arena = arena;
        this.password = arena.allocateFrom(password);
    }

    /// Returns a `struct pam_conv` that calls this object.
    MemorySegment function() {
        MemorySegment function = arena.allocate(ADDRESS, 2);
        function.set(ADDRESS, 0, upcall("converse", CONVERSE));
        return function;
    }

    /// Returns the callback for PAM_FAIL_DELAY. With this callback, PAM reports the delay instead of blocking a
    /// thread.
    MemorySegment delayFunction() {
        return upcall("delayed", DELAY);
    }

    /// Returns the delay that PAM requested after a wrong password.
    Duration delay() {
        return delay;
    }

    void delayed(int status, int micros, MemorySegment ignored) {
        if (status != LibPam.SUCCESS) delay = Duration.of(Integer.toUnsignedLong(micros), ChronoUnit.MICROS);
    }

    /// Implements the conversation callback. PAM frees the memory of the responses.
    int converse(int count, MemorySegment messages, MemorySegment responses, MemorySegment ignored) {
        try {
            if (count < 1 || count > MAX_MESSAGES) return CONV_ERR;
            MemorySegment prompts = messages.reinterpret(count * ADDRESS.byteSize());
            for (int i = 0; i < count; i++) if (!isAnswerable(style(prompts, i))) return CONV_ERR;
            MemorySegment allocated = (MemorySegment) CALLOC.invokeExact((long) count, RESPONSE_BYTES);
            if (allocated.address() == 0) return BUF_ERR;
            MemorySegment answers = allocated.reinterpret(count * RESPONSE_BYTES);
            for (int i = 0; i < count; i++)
                if (style(prompts, i) == PROMPT_ECHO_OFF)
                    answers.set(ADDRESS, i * RESPONSE_BYTES, (MemorySegment) STRDUP.invokeExact(password));
            responses.reinterpret(ADDRESS.byteSize()).set(ADDRESS, 0, answers);
            return LibPam.SUCCESS;
        } catch (Throwable thrown) {
            // An exception that reached native code would terminate this process.
            return CONV_ERR;
        }
    }

    private static boolean isAnswerable(int style) {
        return style == PROMPT_ECHO_OFF || style == ERROR_MSG || style == TEXT_INFO;
    }

    private static int style(MemorySegment messages, int index) {
        return messages.getAtIndex(ADDRESS, index)
                .reinterpret(JAVA_INT.byteSize())
                .get(JAVA_INT, 0);
    }

    private MemorySegment upcall(String method, FunctionDescriptor descriptor) {
        MethodType type = descriptor.toMethodType();
        try {
            MethodHandle handle = MethodHandles.lookup().findVirtual(PamConversation.class, method, type);
            return LINKER.upcallStub(handle.bindTo(this), descriptor, arena);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }

    private static MethodHandle handle(String name, FunctionDescriptor descriptor) {
        return LINKER.downcallHandle(LINKER.defaultLookup().findOrThrow(name), descriptor);
    }
}
