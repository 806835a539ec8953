package org.carrel.session.agent;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.carrel.domain.user.UserId;
import org.carrel.launch.LaunchSpec;
import org.carrel.launch.NamedUsersFile;

/// Chooses the other users who have a name in a user's sessions (docs/adr/0152).
@FunctionalInterface
public interface NamedUsers {
    /// The relation must be symmetric, because a session that starts also adds its own user to the running
    /// sessions of these users. The result may contain duplicates, and the user.
    Stream<UserId> namedFor(UserId user);

    /// Adds the users of all sources to a session on this machine.
    static LaunchSpec addTo(LaunchSpec spec, List<NamedUsers> sources) {
        if (spec.engine().isPresent() || !(spec.user() instanceof UserId user)) return spec;
        List<UserId> others = sources.stream()
                .flatMap(source -> source.namedFor(user))
                .filter(other -> !other.equals(user))
                .distinct()
                .toList();
        if (others.isEmpty()) return spec;
        Map<String, String> files = new HashMap<>(spec.files());
        files.put(NamedUsersFile.NAME, NamedUsersFile.text(others));
        return spec.withFolders(spec.folders(), spec.argv(), files);
    }
}
