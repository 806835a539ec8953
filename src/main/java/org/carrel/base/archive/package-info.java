/// Writes, checks and stores `tar.gz` archives. Start with [ArchiveStore].
@org.jspecify.annotations.NullMarked
package org.carrel.base.archive;
