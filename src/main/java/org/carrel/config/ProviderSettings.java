package org.carrel.config;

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
import org.carrel.domain.user.GroupMapping;
import org.carrel.domain.user.ProviderId;
import org.carrel.domain.user.RegisteredUser;

/// A way to sign in beside the users file.
/// @param title  what its button says
/// @param groups of the provider that count here
public record ProviderSettings(ProviderId id, String title, GroupMapping groups, Way way) {
    static final int MOST = 16;
    private static final int TITLE_MOST = 60;
    private static final List<String> KINDS = List.of("oidc", "ldap", "pam", "header");

    /// How people prove who they are there.
    public sealed interface Way permits OidcSettings, LdapSettings, PamSettings, HeaderSettings {
        /// Read again and again while Carrel runs.
        default List<Path> files() {
            return List.of();
        }
    }

    /// @param signIn the section `sign-in`
    static List<ProviderSettings> read(SectionReader signIn, Path base) {
        List<ProviderSettings> providers = new ArrayList<>();
        SectionReader section = signIn.sectionOrEmpty("providers");
        if (section.keys().size() > MOST) signIn.error("providers", "can have at most " + MOST + " providers");
        for (String name : section.keys()) {
            Optional<ProviderId> id = id(section, name);
            Optional<SectionReader> inner = section.section(name);
            if (id.isPresent() && inner.isPresent())
                one(id.get(), inner.get(), base).ifPresent(providers::add);
        }
        return List.copyOf(providers);
    }

    public boolean givesSessionTokens() {
        return way instanceof OidcSettings oidc && oidc.sessionTokens();
    }

    private static Optional<ProviderId> id(SectionReader section, String name) {
        try {
            return Optional.of(new ProviderId(name));
        } catch (IllegalArgumentException unfit) {
            section.error(
                    name,
                    "is not a valid provider name; use 1 to 32 characters (a-z, 0-9 and -), starting with a letter");
            return Optional.empty();
        }
    }

    private static Optional<ProviderSettings> one(ProviderId id, SectionReader section, Path base) {
        String title = section.value("title", ProviderSettings::title).orElse(id.value());
        GroupMapping groups = groups(section);
        Optional<String> kind = section.value("kind", ProviderSettings::kind);
        if (!section.has("kind")) section.error("kind", "is missing; set it to one of " + String.join(", ", KINDS));
        if (kind.isEmpty()) return Optional.empty();
        Way way = switch (kind.get()) {
            case "oidc" -> OidcSettings.read(section, base);
            case "ldap" -> LdapSettings.read(section, base);
            case "pam" -> PamSettings.read(section);
            default -> HeaderSettings.read(section);
        };
        section.done();
        return Optional.of(new ProviderSettings(id, title, groups, way));
    }

    /// `{stats: [CN=Statistics, stats-staff]}`, or `[stats]` where both sides call it the same.
    private static GroupMapping groups(SectionReader section) {
        Map<String, Set<String>> theirs = new LinkedHashMap<>();
        if (section.isSection("groups")) {
            SectionReader inner = section.sectionOrEmpty("groups");
            for (String ours : inner.keys()) {
                try {
                    AppReader.group(ours);
                } catch (IllegalArgumentException wrong) {
                    inner.error(ours, String.valueOf(wrong.getMessage()));
                }
                inner.list(ours, String::strip).ifPresent(names -> theirs.put(ours, new HashSet<>(names)));
            }
        } else
            section.list("groups", AppReader::group)
                    .ifPresent(names -> names.forEach(name -> theirs.put(name, Set.of(name))));
        if (theirs.size() > RegisteredUser.GROUPS_MOST) {
            section.error("groups", "can have at most " + RegisteredUser.GROUPS_MOST + " groups");
            return GroupMapping.NONE;
        }
        return new GroupMapping(theirs);
    }

    private static String kind(String text) {
        if (!KINDS.contains(text))
            throw new InvalidValueException("must be one of " + String.join(", ", KINDS), text, KINDS);
        return text;
    }

    private static String title(String text) {
        if (text.isBlank() || text.length() > TITLE_MOST || text.chars().anyMatch(Character::isISOControl))
            throw new InvalidValueException("must be 1 to " + TITLE_MOST + " characters on one line", text);
        return text.strip();
    }
}
