package org.carrel.base.file;

import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;

/// Permissions that apply from the moment at which a file or directory is created.
public final class FileModes {
    public static final FileAttribute<?> PRIVATE_FILE = of("rw-------");
    public static final FileAttribute<?> PRIVATE_DIRECTORY = of("rwx------");

    private FileModes() {}

    public static FileAttribute<?> of(String mode) {
        return PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(mode));
    }
}
