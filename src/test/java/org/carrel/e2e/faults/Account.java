package org.carrel.e2e.faults;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/// The model of one person. Several accounts can have the same name, one after the other.
final class Account {
    final String name;
    final Right exists;
    final Right enabled = new Right(true);
    final Right admin = new Right(false);
    /// The account's tokens, keyed by their secret values.
    final Map<String, Right> tokens = new LinkedHashMap<>();
    /// The account's signed-in browsers, keyed by the value of the `Cookie` header.
    final Map<String, Right> browsers = new LinkedHashMap<>();
    /// The files that must be in the home.
    final Set<String> files = new TreeSet<>();
    /// The files that may be in the home. This includes unacknowledged files and those lost with a destroyed disk.
    final Set<String> attemptedFiles = new TreeSet<>();

    String password;
    /// Whether this round has changed the password.
    boolean hasNewPassword;
    /// Whether an action in this round may also sign out a browser that signs in on the other side of a partition.
    boolean mayBeSignedOut;

    private final int number;

    Account(String name, int number, String password, Gateway addedAt) {
        this.name = name;
        this.number = number;
        this.password = password;
        exists = Right.grantedAt(addedAt);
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

    void signOutAt(Gateway gateway) {
        for (Right browser : browsers.values()) if (browser.isGrantedAt(gateway)) browser.set(gateway, false);
        mayBeSignedOut = true;
    }

    @Override
    public String toString() {
        return name + "#" + number;
    }
}
