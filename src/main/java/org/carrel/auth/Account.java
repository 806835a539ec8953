package org.carrel.auth;

import static org.carrel.domain.Require.require;

import java.util.EnumSet;
import java.util.Set;
import org.carrel.domain.app.Audience;
import org.carrel.domain.user.Principal;
import org.carrel.domain.user.Scope;
import org.carrel.domain.user.UserId;

/// What is known of a user at this moment.
/// @param groups at most 64; members of `admin` are administrators
/// @param stamp  changes when the user must sign in anew (another password); part of every proof, 1 to 32 visible
///               ASCII characters without `|`
public record Account(UserId user, Set<String> groups, String stamp) {
    public static final String ADMIN_GROUP = Audience.ADMINISTRATORS;
    private static final int STAMP_LENGTH = 12;
    /// Sessions run as users of the system where they can: nobody becomes one of these. `local` is who asks by the
    /// socket on this machine.
    private static final Set<String> RESERVED = Set.of("root", "daemon", "bin", "sys", "nobody", "carrel", "local");

    public Account {
        groups = Set.copyOf(groups);
        require(!isReserved(user), user + " is a reserved system name and cannot be used to sign in");
        require(groups.size() <= 64, "a user can be in at most 64 groups");
        require(stamp.matches("[!-{}~]{1,32}"), "invalid account stamp: " + stamp);
    }

    /// a name that nobody can have
    public static boolean isReserved(UserId name) {
        return RESERVED.contains(name.value());
    }

    /// @param proof what a user is known by: with another one they must sign in anew
    public static String stampOf(String proof) {
        return Secrets.digest(proof).substring(0, STAMP_LENGTH);
    }

    /// everything this user may do
    public Principal principal() {
        Set<Scope> scopes = groups.contains(ADMIN_GROUP) ? EnumSet.allOf(Scope.class) : EnumSet.of(Scope.USE);
        return new Principal(user, groups, scopes);
    }

    /// @param wanted what a token was made for; what the user may no longer do is left out
    public Principal principal(Set<Scope> wanted) {
        Set<Scope> scopes = EnumSet.noneOf(Scope.class);
        scopes.addAll(wanted);
        scopes.retainAll(principal().scopes());
        // who may publish isn't known here
        if (wanted.contains(Scope.PUBLISH)) scopes.add(Scope.PUBLISH);
        return new Principal(user, groups, scopes);
    }
}
