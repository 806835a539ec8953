package org.carrel.server.command;

import java.io.IOException;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import org.carrel.auth.OidcProviders;
import org.carrel.auth.ProviderCheck;
import org.carrel.config.ProviderSettings;
import org.carrel.config.Settings;
import org.carrel.server.PasswordProviders;

/// A provider of the settings, asked by a command instead of a running Carrel.
/// @param all none for a way to sign in that nobody can be asked about
record ProviderChecks(PasswordProviders byPassword, List<ProviderCheck> all) implements AutoCloseable {
    /// @throws IOException when this program was installed without a library that it needs
    static ProviderChecks open(Settings settings, ProviderSettings provider) throws IOException {
        InstantSource time = InstantSource.system();
        List<ProviderCheck> all = new ArrayList<>(OidcProviders.open(List.of(provider), settings.portal(), time));
        PasswordProviders byPassword = PasswordProviders.begin(List.of(provider));
        all.addAll(byPassword.open(time));
        return new ProviderChecks(byPassword, all);
    }

    @Override
    public void close() throws IOException {
        byPassword.close();
    }
}
