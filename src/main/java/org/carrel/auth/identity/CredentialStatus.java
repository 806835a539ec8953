package org.carrel.auth.identity;

import java.util.function.BooleanSupplier;

/// Lets an open connection check whether its sign-in or token is still valid. A credential becomes invalid when it is
/// revoked or its user is removed.
///
/// Two instances are equal if they belong to the same sign-in or token.
public final class CredentialStatus {
    /// The status of a credential that can never be revoked.
    public static final CredentialStatus ALWAYS_VALID = new CredentialStatus("", "", () -> true);

    private final String id;
    private final String claim;
    private final BooleanSupplier isValid;

    private CredentialStatus(String id, String claim, BooleanSupplier isValid) {
        this.id = id;
        this.claim = claim;
        this.isValid = isValid;
    }

    /// @param id an internal ID shared by the credentials that are revoked together
    /// @param claim the value with which `Identities.revalidate` finds the credential after a hot restart
    /// @param isValid tests whether the credential is valid; it must be thread-safe and must not block
    public static CredentialStatus of(String id, String claim, BooleanSupplier isValid) {
        return new CredentialStatus(id, claim, isValid);
    }

    public String claim() {
        return claim;
    }

    public boolean isValid() {
        return isValid.getAsBoolean();
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof CredentialStatus status && status.id.equals(id);
    }

    @Override
    public int hashCode() {
        return id.hashCode();
    }
}
