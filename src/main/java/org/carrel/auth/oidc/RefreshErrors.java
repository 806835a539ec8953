package org.carrel.auth.oidc;

import java.util.regex.Pattern;
import org.carrel.auth.SubjectLookup.Status;

/// Derives a user's status from the error for a rejected refresh token. OAuth uses `invalid_grant` for both an expired
/// token and a disabled account, so only the error description distinguishes them.
final class RefreshErrors {
    /// Matches Entra ID's codes for a user who is disabled, not found, deleted, or not assigned to the application.
    /// The message text is unreliable, because it also uses the word "disabled" for devices. Source: "Microsoft
    /// Entra authentication and authorization error codes".
    private static final Pattern ENTRA_DISABLED_CODES = Pattern.compile("AADSTS(50057|50034|500341|50105)\\b");
    /// Matches the error descriptions of Keycloak, Auth0 and Google.
    private static final Pattern DISABLED_MESSAGES =
            Pattern.compile("(?i)disabled|user is blocked|account has been deleted");

    private RefreshErrors() {}

    /// @param isOffline whether the refresh token is an offline token. Other refresh tokens routinely expire when
    ///     the user's session at the provider ends
    static Status statusOf(TokenEndpoint.RefusedException refused, boolean isOffline) {
        String reason = String.valueOf(refused.getMessage());
        return switch (refused.code) {
            case "invalid_grant", "interaction_required" -> {
                if ((reason.contains("AADSTS") ? ENTRA_DISABLED_CODES : DISABLED_MESSAGES)
                        .matcher(reason)
                        .find()) yield new Status.Disabled(reason);
                yield isOffline ? new Status.SignInRequired(reason) : new Status.Unknown();
            }
            // Dex responds with `invalid_request` when a user was deleted, and also when its directory is down.
            case "invalid_request", "access_denied" -> new Status.Refused(reason);
            default -> new Status.Unreachable(reason);
        };
    }
}
