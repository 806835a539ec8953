package org.carrel.auth.pam;

import java.io.IOException;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;

/// The result of checking one request against the machine's name services and PAM.
/// @param delay how long to wait before sending the response
record PamCheck(PamResponse response, Duration delay) {
    static PamCheck of(PamRequest request, PamService service) {
        try {
            // Also try the name in lower case, because phone keyboards capitalize the first letter.
            String lower = request.name().toLowerCase(Locale.ROOT);
            Optional<LocalAccount> account = LocalAccount.findByName(request.name());
            if (account.isEmpty() && !lower.equals(request.name())) account = LocalAccount.findByName(lower);
            Optional<LocalAccount> systemAccount = account.filter(it -> !it.isRegularUser());
            return systemAccount.isPresent()
                    ? refuseSystemAccount(systemAccount.get())
                    : callPam(request, service, account, lower);
        } catch (IOException | RuntimeException | LinkageError failed) {
            return new PamCheck(
                    PamResponse.unavailable(request.name(), String.valueOf(failed.getMessage())), Duration.ZERO);
        }
    }

    /// Refuses a system account without calling PAM, so that Carrel cannot be used to guess root's password.
    private static PamCheck refuseSystemAccount(LocalAccount account) {
        String reason = "the account " + account.name() + " has the UID " + Integer.toUnsignedString(account.uid())
                + ", which is outside the range for regular users";
        return new PamCheck(
                new PamResponse(PamOutcome.OF_THE_SYSTEM, reason, account.name(), Optional.of(account.groups())),
                Duration.ZERO);
    }

    /// @param fallbackName the name to use if there is no local account. It is in lower case, so that different
    ///     spellings identify the same user
    private static PamCheck callPam(
            PamRequest request, PamService service, Optional<LocalAccount> account, String fallbackName) {
        String name = account.map(LocalAccount::name).orElse(fallbackName);
        LibPam.Result result = LibPam.check(service, name, request.password());
        return new PamCheck(
                new PamResponse(
                        PamOutcome.of(result.authenticated(), result.code()),
                        result.message(),
                        name,
                        account.map(LocalAccount::groups)),
                result.delay());
    }
}
