package org.carrel.auth.registry;

import java.time.Instant;
import org.carrel.auth.registry.UserProfiles.Provided;
import org.carrel.auth.registry.UserProfiles.Stored;
import org.carrel.domain.user.Author;
import org.carrel.domain.user.UserProfile;
import org.carrel.support.MergeLaws;
import org.junit.jupiter.api.Test;

class UserProfilesTest {
    @Test
    void profiles_merge_in_any_order() {
        MergeLaws.check(
                Stored.NONE,
                Stored::merged,
                (stored, writer, random) -> stored.merged(
                        switch (random.nextInt(20)) {
                            case 0 -> Stored.ERASED;
                            case 1, 2, 3, 4, 5 -> stored.mailedAt(Instant.ofEpochSecond(random.nextInt(9)), writer);
                            default ->
                                stored.with(
                                        new UserProfile(writer, random.nextInt(3) + "@uni.example", ""),
                                        Instant.EPOCH,
                                        writer);
                        }));
    }

    @Test
    void the_details_from_providers_merge_in_any_order() {
        MergeLaws.check(
                Provided.NONE,
                Provided::merged,
                (known, writer, random) -> random.nextInt(20) == 0
                        ? Provided.ERASED
                        : known.with(new Author(writer, random.nextInt(3) + "@uni.example"), writer));
    }
}
