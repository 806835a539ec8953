package org.carrel.server.users;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.carrel.config.PamSettings;
import org.carrel.config.ProviderSettings;
import org.carrel.domain.user.Claims;
import org.carrel.domain.user.GroupMapping;
import org.carrel.domain.user.ProviderId;
import org.carrel.domain.user.Subject;
import org.carrel.domain.user.SystemAccountMapping;
import org.carrel.domain.user.Transliteration;
import org.carrel.domain.user.UserId;
import org.carrel.launch.root.accounts.SessionAccounts;
import org.junit.jupiter.api.Test;

class SystemAccountNamesTest {
    private static final List<String> ACCOUNTS = List.of("jupyter-ada", "ben", "Ben", "Anna.B");
    private static final ProviderId PAM = new ProviderId("machine");
    private static final ProviderId OTHER = new ProviderId("social");

    private static SystemAccountNames with(String pattern) {
        return new SystemAccountNames(
                new SystemAccountMapping(Map.of("*", pattern, "listed", "elsewhere")),
                (mapping, user) -> ACCOUNTS.stream()
                        .filter(account -> mapping.assigns(user, account))
                        .findFirst());
    }

    private static boolean refuses(String pattern, ProviderId provider, String username) {
        Subject subject = new Subject(provider, "1");
        UserId name = Transliteration.userId(username, subject).orElseThrow();
        var pam = new ProviderSettings(PAM, "Linux", GroupMapping.NONE, new PamSettings("carrel"));
        return with(pattern).isTakenFor(name, new Claims(subject, username, Optional.empty()), List.of(pam));
    }

    @Test
    void a_name_is_taken_if_it_leads_to_an_account_or_its_home() {
        List<String> taken = Stream.of("ada", "jupyter-ada", "listed", "cem")
                .filter(name -> with("jupyter-*").isTaken(new UserId(name)))
                .toList();
        assertThat(taken).containsExactly("ada", "jupyter-ada", "listed");
    }

    @Test
    void with_equal_names_a_class_link_refuses_only_accounts_that_a_session_could_use() {
        assertThat(with("*").allowsTakeover(new UserId("ben"))).isTrue();
        assertThat(with("*").allowsTakeover(new UserId("anna.b"))).isTrue();
        assertThat(with("*").allowsTakeover(new UserId("cem"))).isFalse();
        var reserved = new SystemAccountNames(new SystemAccountMapping(Map.of("*", "*")), (_, _) -> {
            throw new SessionAccounts.ReservedAccountException("the account mail has uid 8");
        });
        assertThat(reserved.allowsTakeover(new UserId("mail"))).isFalse();
    }

    @Test
    void a_lecturer_can_create_other_names_only_if_the_pattern_has_a_prefix() {
        assertThat(with("jupyter-*").mayHaveAccount(new UserId("ada"))).isTrue();
        assertThat(with("jupyter-*").mayHaveAccount(new UserId("cem"))).isFalse();
        assertThat(with("*").mayHaveAccount(new UserId("cem"))).isTrue();
    }

    @Test
    void a_prefix_gives_existing_accounts_only_to_names_that_an_administrator_assigned() {
        assertThat(refuses("jupyter-*", OTHER, "Ada")).isTrue();
        assertThat(refuses("jupyter-*", OTHER, "cem")).isFalse();
        assertThat(refuses("jupyter-*", OTHER, "listed")).isFalse();
        assertThat(refuses("jupyter-*", PAM, "ada")).isFalse();
    }

    @Test
    void the_rule_for_equal_names_still_trusts_every_provider() {
        assertThat(refuses("*", OTHER, "ben")).isFalse();
    }

    @Test
    void a_pam_user_gets_only_the_account_that_pam_authenticated() {
        assertThat(refuses("*", PAM, "Anna.B")).isFalse();
        assertThat(refuses("*", PAM, "ben")).isFalse();
        assertThat(refuses("*", PAM, "Ben")).isTrue();
    }

    @Test
    void a_name_is_taken_while_the_name_service_fails() {
        var names = new SystemAccountNames(new SystemAccountMapping(Map.of("*", "jupyter-*")), (_, _) -> {
            throw new IOException("the name service is down");
        });
        assertThat(names.isTaken(new UserId("cem"))).isTrue();
        assertThat(names.allowsTakeover(new UserId("cem"))).isTrue();
    }
}
