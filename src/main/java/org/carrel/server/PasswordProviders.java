package org.carrel.server;

import java.io.IOException;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.carrel.auth.PasswordProvider;
import org.carrel.auth.pam.PamService;
import org.carrel.auth.pam.client.PamProcess;
import org.carrel.auth.pam.client.PamProvider;
import org.carrel.config.LdapSettings;
import org.carrel.config.PamSettings;
import org.carrel.config.ProviderSettings;
import org.carrel.domain.user.ProviderId;

/// Sets up the identity providers that check passwords entered in Carrel (LDAP and PAM), including the steps that need
/// root.
public final class PasswordProviders implements AutoCloseable {
    private final List<ProviderSettings> settings;
    private final Map<ProviderId, PamProcess> pam = new HashMap<>();

    private PasswordProviders(List<ProviderSettings> settings) {
        this.settings = settings;
    }

    /// Performs the privileged setup. Call this before root privileges are dropped.
    /// @throws IOException if Carrel was installed without a library that a provider needs
    public static PasswordProviders start(List<ProviderSettings> settings) throws IOException {
        PasswordProviders providers = new PasswordProviders(settings);
        for (ProviderSettings each : settings)
            if (each.mechanism() instanceof LdapSettings) PasswordProvider.openLdap();
            else if (each.mechanism() instanceof PamSettings service)
                providers.pam.put(each.id(), PamProcess.open(new PamService(service.service())));
        return providers;
    }

    /// Creates the providers in the order in which they are configured.
    public List<PasswordProvider> open(InstantSource time) throws IOException {
        return open(settings, time);
    }

    /// @param effective the providers after a revision was added, which has no PAM providers of its own
    List<PasswordProvider> open(List<ProviderSettings> effective, InstantSource time) throws IOException {
        List<PasswordProvider> opened = new ArrayList<>();
        for (ProviderSettings each : effective)
            if (each.mechanism() instanceof LdapSettings ldap) opened.add(PasswordProvider.ldap(each.id(), ldap, time));
            else if (each.mechanism() instanceof PamSettings)
                opened.add(new PamProvider(each.id(), Objects.requireNonNull(pam.get(each.id())), time));
        return List.copyOf(opened);
    }

    @Override
    public void close() throws IOException {
        for (PamProcess process : pam.values()) process.close();
    }
}
