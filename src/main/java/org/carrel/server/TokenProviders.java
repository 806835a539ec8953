package org.carrel.server;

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

/// The providers whose access tokens come into their users' sessions, as the settings say.
/// @param users whom no file names
record TokenProviders(Set<ProviderId> those, Function<UserId, Optional<RegisteredUser>> users) {
    static TokenProviders of(List<ProviderSettings> providers, Function<UserId, Optional<RegisteredUser>> users) {
        return new TokenProviders(
                providers.stream()
                        .filter(ProviderSettings::givesSessionTokens)
                        .map(ProviderSettings::id)
                        .collect(Collectors.toUnmodifiableSet()),
                users);
    }

    /// @return empty for all whose sessions get none, among them who is shut out
    Optional<RegisteredUser> holder(Owner owner) {
        return owner instanceof UserId user
                ? users.apply(user)
                        .filter(RegisteredUser::isActive)
                        .filter(it -> it.subject()
                                .filter(subject -> those.contains(subject.provider()))
                                .isPresent())
                : Optional.empty();
    }

    /// What sessions are given, with a place for the token.
    SessionExtras beside(SessionExtras others) {
        return those.isEmpty()
                ? others
                : (session, app, path) -> {
                    SessionExtras.Pieces pieces = others.of(session, app, path);
                    return new SessionExtras.Pieces(
                            pieces.environment(),
                            pieces.labels(),
                            holder(session.owner()).isPresent());
                };
    }
}
