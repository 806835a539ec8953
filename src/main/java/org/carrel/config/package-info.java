/// Loads the settings file. Start with `Settings` and `SettingsReader`; each feature reads its own `SettingsSection`.
/// `SettingsOverrides` applies environment variables and flags, and `LiveAppCatalog` reloads the files when they
/// change.
package org.carrel.config;
