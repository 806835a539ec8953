package org.carrel.server.workbench;

import java.io.IOException;
import java.nio.file.Path;

/// A package client that can install the workbench.
sealed interface WorkbenchSource permits CondaSource, PipSource {
    /// Returns the name under which a workbench remembers its source.
    String name();

    PackageLock lock();

    /// Returns whether the machine has the client already, so that no system package is needed.
    boolean hasClient() throws InterruptedException;

    /// Installs exactly the packages of the lock, and writes only to the two directories.
    /// @param prefix the directory to create
    /// @param scratch an empty directory for downloads, which the caller deletes
    /// @throws IOException if the client is missing or fails; the message says why
    void install(Path prefix, Path scratch) throws IOException, InterruptedException;
}
