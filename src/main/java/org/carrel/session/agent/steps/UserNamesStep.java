package org.carrel.session.agent.steps;

import java.util.List;
import java.util.Map;
import org.carrel.domain.user.UserId;
import org.carrel.launch.LaunchSpec;
import org.carrel.launch.NamedUsersFile;
import org.carrel.session.kind.KindDriver.Site;

/// Gives other users a name inside a user's session on this machine (docs/adr/0152).
public record UserNamesStep(List<NamedUsers> sources) implements StartupStep {
    @Override
    public Stage stage() {
        return Stage.USER_NAMES;
    }

    @Override
    public LaunchSpec complete(Launch launch, Site site, LaunchSpec spec) {
        if (!launch.runsAsOwner() || spec.options().engine().isPresent() || !(spec.user() instanceof UserId user))
            return spec;
        List<UserId> others = sources.stream()
                .flatMap(source -> source.namedFor(user))
                .filter(other -> !other.equals(user))
                .distinct()
                .toList();
        if (others.isEmpty()) return spec;
        return spec.with(spec.program().plusFiles(Map.of(NamedUsersFile.NAME, NamedUsersFile.text(others))));
    }
}
