package org.carrel.feature.users;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.carrel.auth.registry.ProviderEnrolments;
import org.carrel.auth.registry.RemoteUserNames;
import org.carrel.auth.registry.UserRegistry;
import org.carrel.auth.registry.UserService;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.Author;
import org.carrel.domain.user.Claims;
import org.carrel.domain.user.ProviderId;
import org.carrel.domain.user.Subject;
import org.carrel.domain.user.UserId;
import org.carrel.domain.user.UserProfile;
import org.carrel.support.Stores;
import org.junit.jupiter.api.Test;

class StoredAuthorsTest {
    private static final UserId ADA = new UserId("ada");
    private final InstantSource clock = InstantSource.system();
    private final UserRegistry registry = new UserRegistry(Stores.inMemory(clock), clock);
    private final UserService users =
            new UserService(registry, _ -> Optional.empty(), RemoteUserNames.NONE, Set.of(), Set.of());
    private String confirmed = "";
    private final StoredAuthors authors = new StoredAuthors(registry, users.profiles(), _ -> confirmed);

    StoredAuthorsTest() throws Exception {}

    private AccountId signIn(Author reported) throws Exception {
        new ProviderEnrolments(registry, _ -> Optional.empty(), RemoteUserNames.NONE, Map.of(), clock)
                .enrol(new Claims(new Subject(new ProviderId("uni"), "1"), "ada", Optional.empty(), reported));
        return registry.idOf(ADA);
    }

    @Test
    void a_confirmed_address_wins_over_the_provider_which_wins_over_the_class_list() throws Exception {
        users.profiles().set(signIn(Author.UNKNOWN), new UserProfile("Ada L", "list@uni.example", "7"));
        assertThat(authors.of(ADA)).isEqualTo(new Author("Ada L", "list@uni.example"));
        signIn(new Author("Ada King", "provider@uni.example"));
        assertThat(authors.of(ADA)).isEqualTo(new Author("Ada King", "provider@uni.example"));
        confirmed = "own@home.example";
        assertThat(authors.of(ADA)).isEqualTo(new Author("Ada King", "own@home.example"));
    }

    @Test
    void a_user_name_counts_only_if_it_is_an_address() {
        assertThat(authors.of(ADA)).isEqualTo(Author.UNKNOWN);
        assertThat(authors.of(new UserId("ben@uni.example")))
                .isEqualTo(new Author("ben@uni.example", "ben@uni.example"));
    }

    @Test
    void the_details_from_the_provider_are_erased_with_the_user() throws Exception {
        AccountId account = signIn(new Author("Ada King", "provider@uni.example"));
        users.remove(ADA);
        assertThat(users.profiles().provided(account)).isEqualTo(Author.UNKNOWN);
    }
}
