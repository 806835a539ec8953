package org.carrel.auth;

import java.io.IOException;
import java.time.InstantSource;
import org.carrel.base.file.OptionalLibrary;
import org.carrel.config.LdapSettings;
import org.carrel.domain.user.ProviderId;

/// An identity provider whose users enter their passwords on Carrel's sign-in page.
public interface PasswordProvider extends Authenticator, SubjectLookup, ProviderCheck {
    ProviderId id();

    @Override
    default String name() {
        return id().value();
    }

    /// @throws IOException if Carrel was installed without the LDAP library
    static PasswordProvider ldap(ProviderId id, LdapSettings settings, InstantSource time) throws IOException {
        try {
            return (PasswordProvider) openLdap()
                    .loadClass("org.carrel.auth.ldap.LdapProvider")
                    .getConstructor(ProviderId.class, LdapSettings.class, InstantSource.class)
                    .newInstance(id, settings, time);
        } catch (ReflectiveOperationException | LinkageError missing) {
            throw new IOException("the LDAP library is not installed: " + missing, missing);
        }
    }

    /// Opens the LDAP library. Call this method before dropping root privileges; see `OptionalLibrary.open`.
    static ClassLoader openLdap() throws IOException {
        return OptionalLibrary.open("ldap", "org.carrel.auth.ldap.");
    }
}
