package org.carrel.feature.secrets;

import static org.carrel.domain.Require.require;

import java.time.Instant;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.carrel.auth.registry.UserRegistry;
import org.carrel.cluster.store.NodeGroup;
import org.carrel.cluster.store.RecordType;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.SecretValue;
import org.carrel.domain.app.Variables;
import org.carrel.domain.replication.Dependent;
import org.carrel.domain.replication.Latest;
import org.carrel.domain.replication.LegacyRevision;
import org.carrel.domain.replication.Right;
import org.carrel.domain.replication.Rights;

/// The replicated secrets of one account. Every node has them, because any node may start the user's next session.
/// @param approvedApps the editors with [SecretDelivery#IF_APPROVED] that the user trusts
public record UserSecrets(Variables variables, Rights approvedApps) implements Dependent {
    static final UserSecrets NONE = new UserSecrets(Variables.NONE, Rights.NONE);

    /// The records are keyed by account ID.
    public static final RecordType<UserSecrets> TYPE = RecordType.of(
                    "personal-secrets", UserSecrets.class, UserSecrets::merged, UserRegistry.MAX_USERS)
            .readBy(NodeGroup.ALL_NODES);

    /// Matches the variables that the shells of a session would replace, or print in an error message.
    private static final Pattern SHELL_NAMES = Pattern.compile(
            "USER|LOGNAME|SHELL|(OLD)?PWD|E?UID|PPID|IFS|OPTIND|SHELLOPTS|SHLVL|BASH.*|LANG|LC_.*|_|carrel_.*");

    /// @param value empty to delete the secret
    UserSecrets with(String name, Optional<SecretValue> value, Instant now, String by) {
        require(value.isEmpty() || !SHELL_NAMES.matcher(name).matches(), Variables.reserved(name));
        return new UserSecrets(variables.with(Map.of(name, value), now, _ -> new LegacyRevision(0), by), approvedApps);
    }

    UserSecrets withoutRemovedValues() {
        return new UserSecrets(variables.withoutRemovedValues(), approvedApps);
    }

    boolean approves(AppId app) {
        return approvedApps.get(app.value()).inForce();
    }

    UserSecrets approving(AppId app, String by) {
        Set<String> wanted = new HashSet<>(approvedApps.inForce());
        wanted.add(app.value());
        return new UserSecrets(variables, approvedApps.set(wanted, by));
    }

    UserSecrets revoking(AppId app, String by) {
        return new UserSecrets(variables, approvedApps.revoke(app.value(), by));
    }

    UserSecrets merged(UserSecrets other) {
        return new UserSecrets(variables.merged(other.variables), approvedApps.merged(other.approvedApps));
    }

    @Override
    public Map<String, Latest<?>> editedFields() {
        return variables.editedFields();
    }

    @Override
    public Map<String, Right> editedRights() {
        return approvedApps.named("secrets for");
    }
}
