/// Utilities for files. `AtomicFile` keeps a file intact after a crash, `FileTimeouts` protects against disks that
/// hang, and `OptionalLibrary` loads libraries from outside the class path.
@org.jspecify.annotations.NullMarked
package org.carrel.base.file;
