package org.carrel.config;

import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import org.carrel.base.yaml.InvalidValueException;
import org.carrel.base.yaml.SectionReader;

/// Restricts which users of an OpenID Connect provider may sign in. A user must meet every condition.
/// @param domains the allowed email domains, in lower case, or empty to allow every domain
/// @param claims the required claims, each of which must have one of its listed values
public record AllowRule(List<String> domains, Map<String, List<String>> claims) {
    public static final AllowRule EVERYBODY = new AllowRule(List.of(), Map.of());
    private static final int MAX_CLAIMS = 16;
    private static final Pattern DOMAIN = Pattern.compile("[a-z0-9][a-z0-9.-]{0,252}");

    public AllowRule {
        domains = List.copyOf(domains);
        claims = Map.copyOf(claims);
    }

    static AllowRule read(SectionReader provider) {
        SectionReader allow = provider.sectionOrEmpty("allow");
        refuseEmpty(provider, "allow");
        refuseEmpty(allow, "domains");
        refuseEmpty(allow, "claims");
        List<String> domains = allow.list("domains", AllowRule::domain).orElse(List.of());
        SectionReader section = allow.sectionOrEmpty("claims");
        if (section.keys().size() > MAX_CLAIMS) allow.error("claims", "can have at most " + MAX_CLAIMS + " claims");
        Map<String, List<String>> claims = new HashMap<>();
        for (String name : section.keys()) {
            refuseEmpty(section, name);
            claims.put(name, section.list(name, String::strip).orElse(List.of()));
        }
        allow.rejectUnknownKeys();
        return new AllowRule(domains, claims);
    }

    /// Reports an empty setting as an error, so that deleting its last value does not open the portal to everybody.
    private static void refuseEmpty(SectionReader section, String key) {
        if (section.isPresentButEmpty(key))
            section.error(key, "is empty; add a value, or remove the key to lift the restriction");
    }

    private static String domain(String text) {
        String lower = text.toLowerCase(Locale.ROOT);
        if (!DOMAIN.matcher(lower).matches())
            throw new InvalidValueException("must be a domain such as lab.example, without @ or *", text);
        return lower;
    }
}
