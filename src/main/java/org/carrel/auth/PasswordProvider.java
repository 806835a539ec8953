package org.carrel.auth;

import java.io.IOException;
import java.time.InstantSource;
import org.carrel.config.LdapSettings;
import org.carrel.domain.user.ProviderId;
import org.carrel.base.file.OptionalLibrary;

/// A provider whose people type their passwords here.
public interface PasswordProvider extends Authenticator, SubjectLookup, ProviderCheck {
    ProviderId id();

    @Override
    default String name() {
        return id().value();
    }

    /// @throws IOException when this program was installed without the library for it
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

    /// To be called before root is given up, as `OptionalLibrary.open`.
    static ClassLoader openLdap() throws IOException {
        return OptionalLibrary.open("ldap", "org.carrel.auth.ldap.");
    }
}
