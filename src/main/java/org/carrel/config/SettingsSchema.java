package org.carrel.config;

import java.util.List;
import org.carrel.domain.kind.AppKinds;

/// The parts of the settings format that are defined outside this package.
/// @param kinds the supported app kinds
/// @param sections the sections of all features
public record SettingsSchema(AppKinds kinds, List<SettingsSection<?>> sections) {}
