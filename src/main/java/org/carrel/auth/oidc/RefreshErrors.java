package org.carrel.auth.oidc;

import java.util.regex.Pattern;
import org.carrel.auth.SubjectLookup.Status;

/// What a refused refresh token says about its user. OAuth has one error, `invalid_grant`, for an expired token and for
/// a closed account, so only the description tells them apart.
final class RefreshErrors {
    /// Disabled, not found, deleted, not assigned to the application. Entra ID's texts also use the word "disabled" for
    /// devices. Source: "Microsoft Entra authentication and authorization error codes".
    private static final Pattern CLOSED_AT_ENTRA = Pattern.compile("AADSTS(50057|50034|500341|50105)\\b");
    /// The words of Keycloak, Auth0 and Google.
    private static final Pattern CLOSED = Pattern.compile("(?i)disabled|user is blocked|account has been deleted");

    private RefreshErrors() {}

    /// @param isOffline if false, the token routinely expires with the user's session at the provider
    static Status statusOf(TokenEndpoint.RefusedException refused, boolean isOffline) {
        String why = String.valueOf(refused.getMessage());
        return switch (refused.code) {
            case "invalid_grant", "interaction_required" -> {
                if ((why.contains("AADSTS") ? CLOSED_AT_ENTRA : CLOSED)
                        .matcher(why)
                        .find()) yield new Status.Disabled(why);
                yield isOffline ? new Status.SignInRequired(why) : new Status.Unknown();
            }
            // Dex responds with `invalid_request` when a user was deleted, and also when its directory is down.
            case "invalid_request", "access_denied" -> new Status.Refused(why);
            default -> new Status.Unreachable(why);
        };
    }
}
