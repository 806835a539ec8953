package org.carrel.auth.file;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.bouncycastle.crypto.generators.Argon2BytesGenerator.BlockPool;
import org.junit.jupiter.api.Test;

class HashingThreadsTest {
    @Test
    void one_core_stays_free_if_there_are_several() {
        assertThat(Stream.of(1, 2, 4, 64).map(HashingThreads::countFor).toList())
                .containsExactly(1, 1, 3, 4);
    }

    @Test
    void a_hash_runs_on_a_platform_thread_of_its_own() {
        Thread thread = HashingThreads.compute(Thread::currentThread);
        assertThat(thread.isVirtual()).isFalse();
        assertThat(thread.getName()).startsWith("password-hash-");
    }

    @Test
    void reused_memory_does_not_change_a_hash() {
        BlockPool memory = HashingThreads.memory();
        PasswordHash hash = PasswordHash.of("the first password");
        assertThat(hash.matches("another password")).isFalse();
        assertThat(hash.matches("the first password")).isTrue();
        PasswordHash fromFreshMemory = new PasswordHash(
                "$argon2id$v=19$m=8,t=1,p=1$YS1zYWx0LWZvci10ZXN0cw$CG+BBDbbgWu2/UPAtmXkjXHzxWI9N77lbMMadFoJOK8");
        assertThat(fromFreshMemory.matches("three-quiet-desks")).isTrue();
        assertThat(HashingThreads.memory()).isSameAs(memory);
    }
}
