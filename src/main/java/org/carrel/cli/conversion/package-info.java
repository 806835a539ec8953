/// The output of the `carrel import` commands. An importer returns an `ImportResult`, and `ImportTarget` writes it to
/// standard output or to files.
package org.carrel.cli.conversion;
