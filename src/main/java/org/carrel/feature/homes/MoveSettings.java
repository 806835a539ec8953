package org.carrel.feature.homes;

import static org.carrel.base.yaml.ValueType.flag;

import java.nio.file.Path;
import org.carrel.base.yaml.SectionReader;
import org.carrel.base.yaml.Setting;
import org.carrel.base.yaml.SettingScope;
import org.carrel.config.CoreKeys;
import org.carrel.config.Settings;
import org.carrel.config.SettingsSection;
import org.carrel.domain.Defaults;

/// Reads the setting `homes.automatic-moves`.
public final class MoveSettings {
    private static final Setting<Boolean> AUTOMATIC_MOVES = Setting.of("automatic-moves", flag())
            .scope(SettingScope.SHARED)
            .live()
            .byDefault(false)
            .changedIn(Defaults.V0_18, true)
            .help("Whether a home directory [moves to another node](homes.md#automatic-moves) when its user starts an"
                    + " app, and its node is draining, full or much busier.");

    public static final SettingsSection<Boolean> SECTION =
            new SettingsSection<>(CoreKeys.HOMES.withOnly(AUTOMATIC_MOVES)) {
                @Override
                protected Boolean read(SectionReader top, Path base, Settings core) {
                    return top.sectionOrEmpty(CoreKeys.HOMES)
                            .find(AUTOMATIC_MOVES)
                            .orElse(AUTOMATIC_MOVES.defaultIn(core.defaults()));
                }
            };

    private MoveSettings() {}
}
