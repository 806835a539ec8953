package org.carrel.e2e.faults;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// The model of one person. Several accounts can have the same name, one after the other.
final class Account {
    static final String ADMIN = "admin";
    /// The members have the group folders, and can read the pin.
    static final String TEAM = "team";
    /// The members can open the restricted app.
    static final String STAFF = "staff";
    static final List<String> GROUPS = List.of(ADMIN, TEAM, STAFF);

    final String name;
    final Right exists;
    final Right enabled = new Right(true);

    /// The account's tokens, keyed by their secret values.
    final Map<String, Right> tokens = new LinkedHashMap<>();
    /// The account's signed-in browsers, keyed by the value of the `Cookie` header.
    final Map<String, Right> browsers = new LinkedHashMap<>();
    /// The files that must be in the home, each with its last known path.
    final Map<String, String> files = new TreeMap<>();
    /// The files that the user has read from a replica. They must survive the loss of a disk.
    final Set<String> replicatedFiles = new TreeSet<>();
    /// The files that may be in the home. This includes unacknowledged files and those lost with a destroyed disk.
    final Set<String> attemptedFiles = new TreeSet<>();

    String password;
    /// Whether this round has changed the password.
    boolean hasNewPassword;
    /// Whether an action in this round may also sign out a browser that signs in on the other side of a partition.
    boolean mayBeSignedOut;

    /// Whether this round may have moved the home or switched to its replica.
    boolean isRelocated;
    /// Whether `end-term` or a hand-over has taken the files of the removed user.
    boolean isClearedOut;

    private final Map<String, Right> groups =
            Map.of(ADMIN, new Right(false), TEAM, new Right(true), STAFF, new Right(true));
    private final int number;

    Account(String name, int number, String password, Gateway addedAt) {
        this.name = name;
        this.number = number;
        this.password = password;
        exists = Right.grantedAt(addedAt);
    }

    Right member(String group) {
        return groups.get(group);
    }

    /// The group whose end of term removes this user.
    String classGroup() {
        return "class" + number;
    }

    boolean canWorkAt(Gateway gateway) {
        return isActiveAt(gateway) && tokenAt(gateway).isPresent();
    }

    boolean isActive() {
        return exists.isGranted() && enabled.isGranted();
    }

    boolean isActiveAt(Gateway gateway) {
        return exists.isGrantedAt(gateway) && enabled.isGrantedAt(gateway);
    }

    Optional<String> tokenAt(Gateway gateway) {
        return tokens.keySet().stream()
                .filter(token -> tokens.get(token).isGrantedAt(gateway))
                .findFirst();
    }

    Optional<String> validToken() {
        return tokens.keySet().stream()
                .filter(token -> tokens.get(token).isGranted())
                .findFirst();
    }

    void setPasswordAt(Gateway gateway, String newPassword) {
        password = newPassword;
        hasNewPassword = true;
        signOutAt(gateway);
    }

    void signOutAt(Gateway gateway) {
        for (Right browser : browsers.values()) if (browser.isGrantedAt(gateway)) browser.set(gateway, false);
        mayBeSignedOut = true;
    }

    @Override
    public String toString() {
        return name + "#" + number;
    }
}
