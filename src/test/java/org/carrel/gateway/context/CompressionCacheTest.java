package org.carrel.gateway.context;

import static org.assertj.core.api.Assertions.assertThat;
import static org.carrel.gateway.support.GatewayFixture.ADA_SESSION;
import static org.carrel.gateway.support.GatewayFixture.BEN_SESSION;

import java.util.Random;
import org.carrel.gateway.context.CompressionCache.Body;
import org.junit.jupiter.api.Test;

class CompressionCacheTest {
    /// Has room for two results of `file`.
    private final CompressionCache cache = new CompressionCache(16 * 25_000);

    @Test
    void equal_bodies_are_compressed_once() {
        assertThat(add(1)).isSameAs(add(1)).isNotSameAs(add(2));
    }

    @Test
    void a_body_that_is_declared_compressed_cannot_replace_the_plain_one() {
        assertThat(cache.compress(file(1), true).orElseThrow().digest).isNotEqualTo(add(1).digest);
    }

    @Test
    void a_full_cache_evicts_only_entries_without_readers() {
        Body first = add(1);
        Body second = add(2);
        assertThat(cache.compress(file(3), false)).isEmpty();
        second.close();
        assertThat(cache.compress(file(3), false)).isPresent();
        assertThat(cache.open(second.digest)).isEmpty();
        assertThat(cache.open(first.digest)).contains(first);
    }

    @Test
    void reservations_are_limited_for_each_session_and_in_total() {
        CompressionCache large = new CompressionCache(160 << 20);
        assertThat(large.reserve(ADA_SESSION, 16 << 20)).isTrue();
        assertThat(large.reserve(ADA_SESSION, 1)).isFalse();
        assertThat(large.reserve(BEN_SESSION, 5 << 20)).isFalse();
        large.release(ADA_SESSION, 1 << 20);
        assertThat(large.reserve(BEN_SESSION, 5 << 20)).isTrue();
    }

    private Body add(int seed) {
        return cache.compress(file(seed), false).orElseThrow();
    }

    private static byte[] file(int seed) {
        byte[] bytes = new byte[10_000];
        new Random(seed).nextBytes(bytes);
        return bytes;
    }
}
