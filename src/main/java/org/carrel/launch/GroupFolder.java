package org.carrel.launch;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.regex.Pattern;
import org.carrel.base.Digests;
import org.carrel.domain.Require;
import org.carrel.domain.user.Owner;

/// Identifies a folder that a group shares. A writable and a read-only folder with the same name are unrelated.
public record GroupFolder(String name, boolean writable) {
    public static final Pattern NAME = Pattern.compile("[a-z0-9][a-z0-9_-]{0,62}");
    /// The maximum number of folders in the settings, and therefore in a session.
    public static final int MAX_FOLDERS = 200;
    /// The link in a read-only folder's directory that leads to the newest upload.
    public static final String CURRENT = "current";

    private static final String HOME_PREFIX = "folder.";
    /// An owner's name has at most 64 characters, so a longer folder name is shortened and gets a hash.
    private static final int MAX_HOME_NAME = 51;

    private static final int HASH_DIGITS = 16;

    public GroupFolder {
        Require.matching(NAME, name, "a folder name");
    }

    /// Returns the owner under whose name a writable folder is replicated and backed up. No app's ID has a dot.
    public Owner owner() {
        if (name.length() <= MAX_HOME_NAME) return Owner.Role.STORAGE.of(HOME_PREFIX + name);
        String hash = HexFormat.of().formatHex(Digests.sha256().digest(name.getBytes(StandardCharsets.US_ASCII)));
        return Owner.Role.STORAGE.of(HOME_PREFIX + name.substring(0, MAX_HOME_NAME - HASH_DIGITS - 1) + "."
                + hash.substring(0, HASH_DIGITS));
    }

    /// Returns the name of the file, next to the folder, which shows that copied files wait to get their owners back.
    public static String restrictedNotice(Owner owner) {
        return ".restricted." + owner;
    }

    public static boolean isOwner(Owner owner) {
        return owner instanceof Owner.OfApp(String app, Owner.Role role)
                && role == Owner.Role.STORAGE
                && app.startsWith(HOME_PREFIX);
    }
}
