/// The settings file: read with line numbers (`YamlTreeParser`), given meaning (`SettingsReader` and its siblings),
/// laid over with variables and flags (`SettingsOverrides`), and followed while it changes. Settings of other systems
/// are translated here too (`ShinyProxyImporter`, `ShinyServerImporter`, `PoolEnvImporter`).
package org.carrel.config;
