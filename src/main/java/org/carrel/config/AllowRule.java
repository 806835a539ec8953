package org.carrel.config;

import static org.carrel.base.yaml.ValueType.listOf;
import static org.carrel.base.yaml.ValueType.mapOf;
import static org.carrel.base.yaml.ValueType.parsedBy;
import static org.carrel.base.yaml.ValueType.section;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import org.carrel.base.yaml.InvalidValueException;
import org.carrel.base.yaml.SectionReader;
import org.carrel.base.yaml.Setting;

/// Restricts which users of an OpenID Connect provider may sign in. A user must meet every condition.
/// @param domains the allowed email domains, in lower case, or empty to allow every domain
/// @param claims the required claims, each of which must have one of its listed values
public record AllowRule(List<String> domains, Map<String, List<String>> claims) {
    public static final AllowRule EVERYBODY = new AllowRule(List.of(), Map.of());
    private static final int MAX_CLAIMS = 16;
    private static final Pattern DOMAIN = Pattern.compile("[a-z0-9][a-z0-9.-]{0,252}");

    static final Setting<Void> ALLOW = Setting.of("allow", section()).help("Restricts who can sign in.");
    private static final Setting<List<String>> DOMAINS = ALLOW.declare("domains", listOf(parsedBy(AllowRule::domain)))
            .describeDefault("all domains")
            .help("The email domains of the users who [can sign in](sign-in.md#restrict-who-can-sign-in).");
    private static final Setting<Map<String, List<String>>> CLAIMS = ALLOW.declare(
                    "claims", mapOf(listOf(parsedBy(String::strip))))
            .help("The claims that a user must have to [sign in](sign-in.md#restrict-who-can-sign-in), each"
                    + " with its allowed values.");

    public AllowRule {
        domains = List.copyOf(domains);
        claims = Map.copyOf(claims);
    }

    static AllowRule read(SectionReader provider) {
        SectionReader allow = provider.sectionOrEmpty(ALLOW);
        refuseEmpty(provider, ALLOW);
        refuseEmpty(allow, DOMAINS);
        refuseEmpty(allow, CLAIMS);
        List<String> domains = allow.get(DOMAINS);
        SectionReader section = allow.sectionOrEmpty(CLAIMS);
        if (section.keys().size() > MAX_CLAIMS) allow.error(CLAIMS, "can have at most " + MAX_CLAIMS + " claims");
        for (String name : section.keys()) refuseEmpty(section, CLAIMS.entry(name));
        Map<String, List<String>> claims = allow.get(CLAIMS);
        allow.rejectUnknownKeys();
        return new AllowRule(domains, claims);
    }

    /// Reports an empty setting as an error, so that deleting its last value does not open the portal to everybody.
    private static void refuseEmpty(SectionReader section, Setting<?> key) {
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
