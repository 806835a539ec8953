package org.carrel.auth.identity;

import java.util.SortedMap;
import java.util.TreeMap;
import org.carrel.domain.Require;

/// Whom the users file of one machine names, for another one to see whether both know the same people.
/// @param digest of the whole file
/// @param users  for each name a digest of password and groups: the first `MOST` by name
public record FileUsers(String digest, SortedMap<String, String> users) {
    public static final int MOST = 10_000;

    public FileUsers {
        Require.require(users.size() <= MOST, "the list of users is too long to send to another node");
        users = new TreeMap<>(users);
    }
}
