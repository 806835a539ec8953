package org.carrel.feature.courses.teaching;

import static org.carrel.base.yaml.ValueType.flag;
import static org.carrel.base.yaml.ValueType.listOf;
import static org.carrel.base.yaml.ValueType.parsedBy;
import static org.carrel.base.yaml.ValueType.section;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.carrel.base.yaml.SectionReader;
import org.carrel.base.yaml.Setting;
import org.carrel.base.yaml.SettingScope;
import org.carrel.config.AppReader;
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

    /// Applies while this node lags behind a revision that changes the section.
    public static final TeachingSettings UNDECIDED =
            new TeachingSettings(Audience.UNDECIDED, Optional.of(List.of()), false);

    private static final Setting<Void> TEACHING = Setting.of("teaching", section())
            .scope(SettingScope.SHARED)
            .live()
            .help("The lecturers, and what they can use in courses.");
    private static final Setting<List<UserId>> USERS =
            TEACHING.declare("users", listOf(parsedBy(AppReader::user))).help("The users who are lecturers.");
    private static final Setting<List<String>> GROUPS = TEACHING.declare("groups", listOf(parsedBy(AppReader::group)))
            .help("The groups whose members are lecturers.");
    private static final Setting<List<AppId>> APPS = TEACHING.declare("apps", listOf(parsedBy(AppId::new)))
            .describeDefault("the apps that are open to all users")
            .help("The apps that lecturers can use in their courses. A course's members can open these apps"
                    + " even if the app's `users` and `groups` do not include them. Published apps and services"
                    + " cannot be used.");
    private static final Setting<Boolean> CREATE_ACCOUNTS = TEACHING.declare("create-accounts", flag())
            .describeDefault("`true` without an identity provider, otherwise `false`")
            .help("Whether importing a class list creates the missing accounts.");

    public static final SettingsSection<TeachingSettings> SECTION = new SettingsSection<>(TEACHING) {

        @Override
        protected TeachingSettings read(SectionReader top, Path base, Settings core) {
            return TeachingSettings.read(top.sectionOrEmpty(TEACHING), core);
        }

        @Override
        public Settings addToDemo(Settings demo, boolean isFirstNode) {
            Audience ben = Audience.only(Set.of(new UserId("ben")), Set.of());
            return demo.with(this, new TeachingSettings(ben, Optional.empty(), true));
        }
    };

    private static TeachingSettings read(SectionReader section, Settings core) {
        Audience lecturers = Audience.only(Set.copyOf(section.get(USERS)), Set.copyOf(section.get(GROUPS)));
        // Any name may belong to a provider's user who has not signed in yet.
        boolean createsAccounts =
                section.find(CREATE_ACCOUNTS).orElse(core.signIn().providers().isEmpty());
        TeachingSettings settings = new TeachingSettings(lecturers, section.find(APPS), createsAccounts);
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
