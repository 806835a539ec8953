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

/// Opens a configured identity provider, so that a command can query it without a running Carrel server.
/// @param all the available checks; empty if the sign-in method cannot be queried
record ProviderChecks(PasswordProviders passwordProviders, List<ProviderCheck> all) implements AutoCloseable {
    /// Opens the checks for one provider.
    /// @throws IOException if a library that the provider needs is not installed
    static ProviderChecks open(Settings settings, ProviderSettings provider) throws IOException {
        InstantSource time = InstantSource.system();
        List<ProviderCheck> all = new ArrayList<>(OidcProviders.open(List.of(provider), settings.portal(), time));
        PasswordProviders passwordProviders = PasswordProviders.start(List.of(provider));
        all.addAll(passwordProviders.open(time));
        return new ProviderChecks(passwordProviders, all);
    }

    @Override
    public void close() throws IOException {
        passwordProviders.close();
    }
}
