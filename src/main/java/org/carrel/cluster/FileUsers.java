package org.carrel.cluster;

import java.util.SortedMap;
import java.util.TreeMap;
import org.carrel.domain.Require;

/// A summary of one node's users file. Nodes compare these summaries to check that their files have the same users.
/// @param digest the digest of the whole file
/// @param users a digest of each user's password and groups, for the first `MAX_USERS` users in name order
public record FileUsers(String digest, SortedMap<String, String> users) {
    public static final int MAX_USERS = 10_000;

    public FileUsers {
        Require.require(users.size() <= MAX_USERS, "the list of users is too long to send to another node");
        users = new TreeMap<>(users);
    }
}
