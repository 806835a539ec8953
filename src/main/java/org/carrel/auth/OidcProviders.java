package org.carrel.auth;

import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.net.URI;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.carrel.base.file.OptionalLibrary;
import org.carrel.config.OidcSettings;
import org.carrel.config.ProviderSettings;
import org.carrel.domain.user.ProviderId;

/// Creates the OpenID Connect providers that the settings define. The OpenID Connect library is loaded only if a
/// provider is configured.
public final class OidcProviders {
    private static final String PACKAGE = "org.carrel.auth.oidc.";

    private OidcProviders() {}

    /// @param portal the portal's public URL, used for providers whose settings do not specify one
    /// @throws IOException if Carrel was installed without the library
    public static List<RedirectProvider> open(List<ProviderSettings> providers, URI portal, InstantSource clock)
            throws IOException {
        List<RedirectProvider> opened = new ArrayList<>();
        for (ProviderSettings each : providers)
            if (each.mechanism() instanceof OidcSettings oidc) opened.add(open(each, oidc, portal, clock));
        return opened;
    }

    public static Set<ProviderId> ids(List<ProviderSettings> providers) {
        return providers.stream()
                .filter(it -> it.mechanism() instanceof OidcSettings)
                .map(ProviderSettings::id)
                .collect(Collectors.toSet());
    }

    private static RedirectProvider open(ProviderSettings each, OidcSettings oidc, URI portal, InstantSource clock)
            throws IOException {
        try {
            return (RedirectProvider) openLibrary()
                    .loadClass(PACKAGE + "OidcProvider")
                    .getConstructor(ProviderSettings.class, OidcSettings.class, URI.class, InstantSource.class)
                    .newInstance(each, oidc, oidc.portal().orElse(portal), clock);
        } catch (InvocationTargetException refused) {
            throw new IOException(
                    "could not initialize the identity provider " + each.id() + ": " + refused.getCause(), refused);
        } catch (ReflectiveOperationException | LinkageError missing) {
            throw new IOException("the OpenID Connect library is not installed: " + missing, missing);
        }
    }

    /// Opens the OpenID Connect library. Call this method before dropping root privileges; see
    /// `OptionalLibrary.open`.
    public static ClassLoader openLibrary() throws IOException {
        return OptionalLibrary.open("oidc", PACKAGE);
    }
}
