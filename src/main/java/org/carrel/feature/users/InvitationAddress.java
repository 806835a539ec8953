package org.carrel.feature.users;

import java.util.regex.Pattern;
import org.carrel.base.http.Request.Proof;
import org.carrel.feature.users.UserInvitations.Invitation;
import org.carrel.web.rest.ApiCall;
import org.carrel.web.rest.PortalAddress;

/// Builds invitation links from the address that the administrator uses. If that address works only on this machine,
/// the link gets the portal's public address.
public record InvitationAddress(PortalAddress local) {
    private static final Pattern LOOPBACK = Pattern.compile("(localhost|127\\.[0-9.]+|\\[::1])(:[0-9]+)?");

    String of(Invitation invitation, ApiCall apiCall) {
        boolean onMachine = apiCall.request().proof() == Proof.LOCAL
                || LOOPBACK.matcher(apiCall.head().authority()).matches()
                        && !LOOPBACK.matcher(local.authority()).matches();
        String scheme = onMachine ? local.scheme() : apiCall.head().scheme();
        String authority = onMachine ? local.authority() : apiCall.head().authority();
        return scheme + "://" + authority + "/invitation?code=" + invitation.code();
    }
}
