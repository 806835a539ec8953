package org.carrel.auth;

import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.net.URI;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.carrel.config.OidcSettings;
import org.carrel.config.ProviderSettings;
import org.carrel.domain.user.ProviderId;
import org.carrel.base.file.OptionalLibrary;

/// Providers of OpenID Connect, as the settings name them. Without one its library stays closed.
public final class OidcProviders {
    private static final String PACKAGE = "org.carrel.auth.oidc.";

    private OidcProviders() {}

    /// @param portal as browsers reach it, where a provider's settings don't say
    /// @throws IOException when this program was installed without the library
    public static List<RedirectProvider> open(List<ProviderSettings> providers, URI portal, InstantSource clock)
            throws IOException {
        List<RedirectProvider> opened = new ArrayList<>();
        for (ProviderSettings each : providers)
            if (each.way() instanceof OidcSettings oidc) opened.add(open(each, oidc, portal, clock));
        return opened;
    }

    public static Set<ProviderId> ids(List<ProviderSettings> providers) {
        return providers.stream()
                .filter(it -> it.way() instanceof OidcSettings)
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

    /// To be called before root is given up, as `OptionalLibrary.open`.
    public static ClassLoader openLibrary() throws IOException {
        return OptionalLibrary.open("oidc", PACKAGE);
    }
}
