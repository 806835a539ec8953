package org.carrel.config;

import static org.carrel.base.yaml.ValueType.listOf;
import static org.carrel.base.yaml.ValueType.mapOf;
import static org.carrel.base.yaml.ValueType.namedSections;
import static org.carrel.base.yaml.ValueType.oneOf;
import static org.carrel.base.yaml.ValueType.parsedBy;
import static org.carrel.base.yaml.ValueType.text;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.carrel.base.yaml.InvalidValueException;
import org.carrel.base.yaml.SectionReader;
import org.carrel.base.yaml.Setting;
import org.carrel.base.yaml.SettingScope;
import org.carrel.domain.user.GroupMapping;
import org.carrel.domain.user.ProviderId;
import org.carrel.domain.user.RegisteredUser;

/// The settings of an identity provider, with which users can sign in as an alternative to the users file.
/// @param title the label of the provider's sign-in button
/// @param groups the mapping from the provider's groups to Carrel's groups
public record ProviderSettings(ProviderId id, String title, GroupMapping groups, Mechanism mechanism) {
    static final int MAX_PROVIDERS = 16;
    private static final int MAX_TITLE_LENGTH = 60;
    private static final List<Setting<Void>> VARIANTS =
            List.of(OidcSettings.OIDC, LdapSettings.LDAP, PamSettings.PAM, HeaderSettings.HEADER);
    private static final List<String> KINDS =
            VARIANTS.stream().map(Setting::key).toList();

    static final Setting<Void> PROVIDERS = Setting.of("providers", namedSections())
            .scope(SettingScope.SHARED)
            .help("The [identity providers](sign-in.md) through which users sign in with their existing" + " accounts.")
            .with(VARIANTS);
    private static final Setting<Map<String, List<String>>> GROUPS = PROVIDERS
            .declare("groups", mapOf(listOf(text())).or(listOf(text())))
            .help("A mapping from Carrel's groups to the provider's groups, or a list of the groups that have"
                    + " the same name in both.");
    private static final Setting<String> KIND = PROVIDERS
            .declare("kind", oneOf(KINDS))
            .describeDefault("required")
            .help("The type of provider: `oidc`, `ldap`, `pam` or `header`.");
    private static final Setting<String> TITLE = PROVIDERS
            .declare("title", parsedBy(ProviderSettings::title))
            .describeDefault("the provider's name")
            .help("The label of the sign-in button, up to 60 characters.");

    /// The settings that are specific to the provider's authentication mechanism.
    public sealed interface Mechanism permits OidcSettings, LdapSettings, PamSettings, HeaderSettings {
        /// Returns the files that Carrel rereads while it runs.
        default List<Path> files() {
            return List.of();
        }
    }

    /// @param signIn the `sign-in` section
    static List<ProviderSettings> read(SectionReader signIn, Path base) {
        List<ProviderSettings> providers = new ArrayList<>();
        SectionReader section = signIn.sectionOrEmpty(PROVIDERS);
        if (section.keys().size() > MAX_PROVIDERS)
            signIn.error(PROVIDERS, "can have at most " + MAX_PROVIDERS + " providers");
        for (String name : section.keys()) {
            Optional<ProviderId> id = id(section, name);
            Optional<SectionReader> inner = section.section(PROVIDERS.entry(name));
            if (id.isPresent() && inner.isPresent())
                readProvider(id.get(), inner.get(), base).ifPresent(providers::add);
        }
        return List.copyOf(providers);
    }

    public boolean givesSessionTokens() {
        return mechanism instanceof OidcSettings oidc && oidc.sessionTokens();
    }

    private static Optional<ProviderId> id(SectionReader section, String name) {
        try {
            return Optional.of(new ProviderId(name));
        } catch (IllegalArgumentException invalid) {
            section.error(
                    PROVIDERS.entry(name),
                    "is not a valid provider name; use 1 to 32 characters (a-z, 0-9 and -), starting with a letter");
            return Optional.empty();
        }
    }

    private static Optional<ProviderSettings> readProvider(ProviderId id, SectionReader section, Path base) {
        String title = section.find(TITLE).orElse(id.value());
        GroupMapping groups = groups(section);
        Optional<String> kind = section.find(KIND);
        if (!section.has(KIND)) section.error(KIND, "is missing; set it to one of " + String.join(", ", KINDS));
        if (kind.isEmpty()) return Optional.empty();
        Mechanism mechanism = switch (kind.get()) {
            case "oidc" -> OidcSettings.read(section, base);
            case "ldap" -> LdapSettings.read(section, base);
            case "pam" -> PamSettings.read(section);
            default -> HeaderSettings.read(section);
        };
        section.rejectUnknownKeys();
        return Optional.of(new ProviderSettings(id, title, groups, mechanism));
    }

    /// Reads a group mapping such as `{stats: [CN=Statistics, stats-staff]}`, or a list such as `[stats]` if the
    /// groups have the same names in Carrel and at the provider.
    private static GroupMapping groups(SectionReader section) {
        Map<String, Set<String>> providerGroups = new LinkedHashMap<>();
        if (section.isSection(GROUPS)) {
            SectionReader inner = section.sectionOrEmpty(GROUPS);
            for (String localGroup : inner.keys()) {
                try {
                    AppReader.group(localGroup);
                } catch (IllegalArgumentException wrong) {
                    inner.error(GROUPS.entry(localGroup), String.valueOf(wrong.getMessage()));
                }
                inner.list(GROUPS.entry(localGroup), String::strip)
                        .ifPresent(names -> providerGroups.put(localGroup, new HashSet<>(names)));
            }
        } else
            section.list(GROUPS, AppReader::group)
                    .ifPresent(names -> names.forEach(name -> providerGroups.put(name, Set.of(name))));
        if (providerGroups.size() > RegisteredUser.MAX_GROUPS) {
            section.error(GROUPS, "can have at most " + RegisteredUser.MAX_GROUPS + " groups");
            return GroupMapping.NONE;
        }
        return new GroupMapping(providerGroups);
    }

    private static String title(String text) {
        if (text.isBlank() || text.length() > MAX_TITLE_LENGTH || text.chars().anyMatch(Character::isISOControl))
            throw new InvalidValueException("must be 1 to " + MAX_TITLE_LENGTH + " characters on one line", text);
        return text.strip();
    }
}
