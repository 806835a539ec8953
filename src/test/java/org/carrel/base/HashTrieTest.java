package org.carrel.base;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class HashTrieTest {
    private final AtomicInteger hashed = new AtomicInteger();

    private record Key(int number, int hash, AtomicInteger hashed) {
        @Override
        public int hashCode() {
            hashed.incrementAndGet();
            return hash;
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof Key key && key.number == number;
        }
    }

    @Test
    void it_holds_what_a_hash_map_would_and_earlier_ones_stay_as_they_were_also_where_hashes_collide() {
        Random random = new Random(1);
        HashTrie<Key, Integer> trie = HashTrie.empty();
        Map<Key, Integer> plain = new HashMap<>();
        for (int round = 0; round < 60; round++) {
            HashTrie<Key, Integer> trieBefore = trie;
            Map<Key, Integer> plainBefore = new HashMap<>(plain);
            // it grows for ten rounds, then shrinks for ten
            int removing = round / 10 % 2 == 0 ? 1 : 9;
            for (int step = 0; step < 200; step++) {
                int number = random.nextInt(400);
                Key key = new Key(number, number < 30 ? -1 : number * 0x9E3779B9, hashed);
                if (random.nextInt(10) < removing) {
                    trie = trie.without(key);
                    plain.remove(key);
                } else {
                    plain.put(key, random.nextInt(3));
                    trie = trie.with(key, plain.get(key));
                }
            }
            assertThat(trie.equals(plain) && plain.equals(trie)).isTrue();
            assertThat(new HashMap<>(trieBefore)).isEqualTo(plainBefore);
            assertThat(HashTrie.differing(trieBefore, trie)).isEqualTo(HashTrie.differing(plainBefore, plain));
        }
    }

    @Test
    void keys_differ_that_came_or_went_or_have_another_value() {
        assertThat(HashTrie.differing(
                        Map.of("went", 1, "other", 1, "same", 1), Map.of("came", 1, "other", 2, "same", 1)))
                .containsExactlyInAnyOrder("came", "went", "other");
    }

    @Test
    void one_change_among_thousands_is_made_and_found_by_reading_few() {
        HashTrie<Key, Integer> many = HashTrie.empty();
        for (int i = 0; i < 5_000; i++) many = many.with(new Key(i, i, hashed), i);
        Key one = new Key(7, 7, hashed);
        hashed.set(0);
        var found = HashTrie.differing(many, many.with(one, -1));
        assertThat(hashed).hasValueLessThan(50);
        assertThat(found).containsExactly(one);
    }
}
