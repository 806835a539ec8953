package org.carrel.web.page;

import java.util.Optional;
import org.carrel.auth.UserDirectory;
import org.carrel.auth.registry.UserService;
import org.carrel.domain.user.RegisteredUser;
import org.carrel.domain.user.UserId;
import org.jspecify.annotations.Nullable;

/// Determines how a user re-authenticates, for the pages that make sensitive changes. See `PageFacts.AccountFacts`.
public record PasswordLocations(UserService users, UserDirectory file) {
    public @Nullable String reauthenticationUrl(UserId user) {
        return users.user(user)
                .flatMap(RegisteredUser::subject)
                .map(subject -> subject.provider().value())
                .filter(_ -> users.confirmsByRedirect(user))
                .map(provider -> ProviderPages.SIGN_IN + provider + "?anew&next=")
                .orElse(null);
    }

    public String of(UserId user) {
        if (file.find(user).isPresent()) return "file";
        if (users.confirmsByRedirect(user)) return "elsewhere";
        Optional<RegisteredUser> registered = users.user(user);
        if (registered.filter(it -> !users.mayHavePassword(it)).isPresent()) return "elsewhere";
        return registered
                        .filter(it -> it.administered().passwordHash().isEmpty())
                        .isPresent()
                ? "none"
                : "here";
    }
}
