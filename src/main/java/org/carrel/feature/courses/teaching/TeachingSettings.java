package org.carrel.feature.courses.teaching;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.carrel.base.yaml.SectionReader;
import org.carrel.base.yaml.SettingsTree;
import org.carrel.config.AppReader;
import org.carrel.config.SettingScope;
import org.carrel.config.Settings;
import org.carrel.config.SettingsSection;
import org.carrel.domain.app.App;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.Audience;
import org.carrel.domain.user.UserId;

/// The `teaching` section of the settings file, which grants the lecturer's role.
/// @param apps the apps that lecturers may use. If absent, they may use the apps that are open to all users
/// @param createsAccounts whether importing a class list creates the missing accounts
public record TeachingSettings(Audience lecturers, Optional<List<AppId>> apps, boolean createsAccounts) {
    public static final SettingsSection<TeachingSettings> SECTION =
            new SettingsSection<>("teaching.users", "teaching.groups", "teaching.apps", "teaching.create-accounts") {
                @Override
                protected Map<String, SettingScope> scopes(SettingsTree.Fields top) {
                    return Map.of("teaching", SettingScope.SHARED);
                }

                @Override
                protected TeachingSettings read(SectionReader top, Path base, Settings core) {
                    return TeachingSettings.read(top.sectionOrEmpty("teaching"), core);
                }

                @Override
                protected boolean isReloadable() {
                    return true;
                }

                @Override
                public Settings addToDemo(Settings demo, boolean isFirstNode) {
                    Audience ben = Audience.only(Set.of(new UserId("ben")), Set.of());
                    return demo.with(this, new TeachingSettings(ben, Optional.empty(), true));
                }
            };

    /// Applies while this node lags behind a revision that changes the section.
    public static final TeachingSettings UNDECIDED =
            new TeachingSettings(Audience.UNDECIDED, Optional.of(List.of()), false);

    private static TeachingSettings read(SectionReader section, Settings core) {
        Audience lecturers = Audience.only(
                Set.copyOf(section.list("users", AppReader::user).orElse(List.of())),
                Set.copyOf(section.list("groups", AppReader::group).orElse(List.of())));
        // Any name may belong to a provider's user who has not signed in yet.
        boolean createsAccounts = section.flag("create-accounts")
                || !section.has("create-accounts") && core.signIn().providers().isEmpty();
        TeachingSettings settings = new TeachingSettings(lecturers, section.list("apps", AppId::new), createsAccounts);
        section.rejectUnknownKeys();
        return settings;
    }

    /// Returns whether lecturers may use the app. Published apps are excluded, because their owners decide who may open
    /// them and read their errors.
    boolean allows(App app) {
        return app.service().isEmpty()
                && app.launching().published().isEmpty()
                && (apps.isPresent()
                        ? apps.get().contains(app.id())
                        : app.audience().isEverybody());
    }
}
