/// Implements `carrel import`, which converts another system's configuration to Carrel's settings. Start with
/// `ShinyProxyImporter` or `ShinyServerImporter`.
package org.carrel.tools.importers;
