package org.carrel.port;

import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.carrel.domain.user.ProviderId;
import org.carrel.domain.user.RegisteredUser;
import org.carrel.domain.user.RegisteredUser.Administered;
import org.carrel.domain.user.RegisteredUser.Provided;
import org.carrel.domain.user.RegisteredUser.State;
import org.carrel.domain.user.Subject;
import org.carrel.domain.user.UserId;
import org.jspecify.annotations.Nullable;

/// A user of the register as JSON: so nodes keep them, and so they tell them each other. Fields that aren't known are
/// skipped, for nodes of neighbouring versions.
public record UserWords(
        String user,
        int generation,
        Instant since,
        @Nullable String provider,
        @Nullable String subject,
        @Nullable ProvidedWords provided,
        AdministeredWords administered,
        Instant seen) {

    public record ProvidedWords(
            long revision,
            List<String> groups,
            @Nullable String out,
            @Nullable String refreshToken) {}

    /// @param state as in `RegisteredUser.State`
    public record AdministeredWords(
            long revision,
            String state,
            List<String> groups,
            @Nullable String passwordHash) {}

    public static UserWords of(RegisteredUser it) {
        Provided provided = it.provided();
        Administered administered = it.administered();
        return new UserWords(
                it.user().value(),
                it.generation(),
                it.since(),
                it.subject().map(subject -> subject.provider().value()).orElse(null),
                it.subject().map(Subject::id).orElse(null),
                provided.equals(Provided.NOTHING)
                        ? null
                        : new ProvidedWords(
                                provided.revision(),
                                sorted(provided.groups()),
                                provided.out().orElse(null),
                                provided.refreshToken().orElse(null)),
                new AdministeredWords(
                        administered.revision(),
                        administered.state().name(),
                        sorted(administered.groups()),
                        administered.passwordHash().orElse(null)),
                it.seen());
    }

    /// @throws IllegalArgumentException when it makes no sense
    public RegisteredUser registered() {
        try {
            return new RegisteredUser(
                    new UserId(user),
                    generation,
                    Objects.requireNonNull(since, "since"),
                    provider == null || subject == null
                            ? Optional.empty()
                            : Optional.of(new Subject(new ProviderId(provider), subject)),
                    provided == null
                            ? Provided.NOTHING
                            : new Provided(
                                    provided.revision,
                                    Set.copyOf(provided.groups),
                                    Optional.ofNullable(provided.out),
                                    Optional.ofNullable(provided.refreshToken)),
                    new Administered(
                            administered.revision,
                            State.valueOf(administered.state),
                            Set.copyOf(administered.groups),
                            Optional.ofNullable(administered.passwordHash)),
                    Objects.requireNonNull(seen, "seen"));
        } catch (NullPointerException missing) {
            throw new IllegalArgumentException("the user record is missing a required field", missing);
        }
    }

    private static List<String> sorted(Set<String> groups) {
        return List.copyOf(new TreeSet<>(groups));
    }
}
