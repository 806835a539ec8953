package org.carrel.server.users;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.carrel.config.ProviderSettings;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.ProviderId;
import org.carrel.domain.user.RegisteredUser;
import org.carrel.domain.user.UserId;
import org.carrel.session.SessionExtras;

/// The identity providers that are configured to pass access tokens into their users' sessions.
/// @param users looks a user up in the user registry
public record TokenProviders(Set<ProviderId> providerIds, Function<UserId, Optional<RegisteredUser>> users) {
    public static TokenProviders of(
            List<ProviderSettings> providers, Function<UserId, Optional<RegisteredUser>> users) {
        return new TokenProviders(
                providers.stream()
                        .filter(ProviderSettings::givesSessionTokens)
                        .map(ProviderSettings::id)
                        .collect(Collectors.toUnmodifiableSet()),
                users);
    }

    /// Returns the registered user whose sessions receive a token. The result is empty for all other owners,
    /// including disabled users.
    Optional<RegisteredUser> eligibleUser(Owner owner) {
        return owner instanceof UserId user
                ? users.apply(user)
                        .filter(RegisteredUser::isActive)
                        .filter(it -> it.subject()
                                .filter(subject -> providerIds.contains(subject.provider()))
                                .isPresent())
                : Optional.empty();
    }

    /// Extends the given session extras so that eligible sessions can receive an access token.
    public SessionExtras addTo(SessionExtras others) {
        return providerIds.isEmpty()
                ? others
                : (session, app, path) -> {
                    SessionExtras.Pieces pieces = others.of(session, app, path);
                    return new SessionExtras.Pieces(
                            pieces.environment(),
                            pieces.labels(),
                            eligibleUser(session.owner()).isPresent());
                };
    }
}
