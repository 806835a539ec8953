/// Reads and writes the YAML of settings files. `YamlTreeParser` keeps line numbers for error messages. Start with
/// `SectionReader`, which reads typed values and collects all errors in one pass.
package org.carrel.base.yaml;
