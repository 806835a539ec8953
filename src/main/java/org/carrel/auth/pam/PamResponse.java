package org.carrel.auth.pam;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// A response from the PAM helper process.
/// @param reason PAM's own message, for administrators
/// @param name the account name as the machine spells it
/// @param groups the account's groups, or empty if the machine has no such account. PAM may still know the user, for
///     example through a RADIUS server
public record PamResponse(PamOutcome outcome, String reason, String name, Optional<Set<String>> groups) {
    private static final String ACCOUNT = "account";

    /// Returns the response for a check that could not be performed.
    public static PamResponse unavailable(String name, String reason) {
        return new PamResponse(PamOutcome.UNAVAILABLE, reason, name, Optional.empty());
    }

    public boolean isKnown() {
        return groups.isPresent();
    }

    List<String> fields() {
        List<String> fields = new ArrayList<>(List.of(outcome.name(), reason, name));
        groups.ifPresent(names -> {
            fields.add(ACCOUNT);
            fields.addAll(names);
        });
        return fields;
    }

    /// @throws RuntimeException if the fields are not a valid response
    public static PamResponse of(List<String> fields) {
        return new PamResponse(
                PamOutcome.valueOf(fields.get(0)),
                fields.get(1),
                fields.get(2),
                fields.size() == 3 ? Optional.empty() : Optional.of(Set.copyOf(fields.subList(4, fields.size()))));
    }
}
