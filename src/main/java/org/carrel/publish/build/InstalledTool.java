package org.carrel.publish.build;

import java.nio.file.Path;
import java.util.List;

/// One version of a tool on this machine.
/// @param program   its main one
/// @param libraries where the machine's own packages for it lie, the first that counts first
record InstalledTool(Tool tool, Path program, Dotted version, List<Path> libraries) {}
