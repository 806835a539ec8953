package org.carrel.config;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.carrel.base.mail.MailSettings;
import org.carrel.base.yaml.Setting;
import org.carrel.domain.app.App;
import org.carrel.domain.kind.AppKinds;

/// The settings format of a program: the keys of the core, together with the parts that are defined elsewhere.
/// @param kinds the supported app kinds
/// @param sections the sections of all features
/// @param engines the app settings of each engine
public record SettingsSchema(AppKinds kinds, List<SettingsSection<?>> sections, List<EngineSchema> engines) {
    /// Returns the declarations of the whole settings file.
    public Setting<?> topLevel() {
        Setting<?> all = CoreKeys.TOP_LEVEL.with(
                CoreKeys.SIGN_IN.with(ProviderSettings.PROVIDERS),
                NodeKeys.NODE.with(NodeKeys.ENGINE.withValues(EngineReader.names(engines)), DockerSettings.DOCKER),
                ClusterKeys.CLUSTER,
                LimitKeys.LIMITS,
                MailSettings.MAIL,
                apps(),
                QuotaReader.GROUPS,
                PortalReader.PORTAL);
        for (SettingsSection<?> section : sections) all = all.with(section.keys());
        return all;
    }

    /// Returns the declaration of `apps`, including the sections of the engines.
    Setting<?> apps() {
        List<Setting<Void>> engineKeys =
                engines.stream().map(EngineSchema::keys).toList();
        return AppKeys.APPS
                .with(
                        AppKeys.KIND.withValues(kinds.names()),
                        AppKeys.ENGINE.withValues(EngineReader.names(engines)),
                        ContainerReader.CONTAINER,
                        LaunchingReader.WARM,
                        ChoicesReader.CHOICES.with(ChoicesReader.OPTIONS.with(engineKeys)))
                .with(engineKeys);
    }

    /// Returns the dotted paths of the settings that take effect without a restart.
    List<String> reloadablePaths() {
        return topLevel().paths(Setting::isLive);
    }

    public Optional<Duration> engineTimeLimit(App app) {
        return engines.stream()
                .filter(engine -> app.engine().equals(Optional.of(engine.name())))
                .findFirst()
                .flatMap(engine -> engine.timeLimit(app));
    }
}
