package org.carrel.support;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Base64;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.carrel.auth.Account;
import org.carrel.auth.Auth;
import org.carrel.auth.Enrolments;
import org.carrel.auth.ProxyClaims;
import org.carrel.auth.UserDirectory;
import org.carrel.auth.file.PasswordHash;
import org.carrel.auth.identity.Identities.Identity;
import org.carrel.auth.registry.CombinedUsers;
import org.carrel.auth.registry.RemoteUserNames;
import org.carrel.auth.registry.UserRegistry;
import org.carrel.auth.registry.UserService;
import org.carrel.base.audit.Audit;
import org.carrel.cluster.store.ReplicatedStore;
import org.carrel.domain.route.Origin;
import org.carrel.domain.user.Principal;
import org.carrel.domain.user.Scope;
import org.carrel.domain.user.UserId;
import org.carrel.feature.users.UserInvitations;
import org.carrel.peer.legacy.LegacyCredentials;
import org.carrel.peer.legacy.LegacyUsers;

/// The users, tokens and sign-ins of one gateway, stored on an in-memory disk. All instances accept each other's
/// cookies.
public final class AuthNode {
    public final Set<UserId> namedInSettings = new HashSet<>();
    public final Set<UserId> withSystemAccount = new HashSet<>();
    public final MemoryDisk disk;
    public final ReplicatedStore store;
    public final UserRegistry registry;
    public final UserService users;
    public final Auth auth;
    public final UserInvitations invitations;
    public final LegacyUsers legacyUsers;
    public final LegacyCredentials legacyCredentials;

    private final Path directory;
    private final InstantSource clock;
    private final Map<UserId, Account> usersFile = new HashMap<>();

    /// @param directory the directory for the signing key, which several nodes can share
    public AuthNode(Path directory, InstantSource clock) throws IOException {
        this(directory, new MemoryDisk(), clock);
    }

    public AuthNode(Path directory, MemoryDisk disk, InstantSource clock) throws IOException {
        this.directory = directory;
        this.disk = disk;
        this.clock = clock;
        store = Stores.on(disk, clock);
        registry = new UserRegistry(store, clock);
        UserDirectory file = user -> Optional.ofNullable(usersFile.get(user));
        users = new UserService(registry, file, RemoteUserNames.NONE, Set.of(), Set.of());
        auth = new Auth(
                directory,
                store,
                registry,
                Optional.of(new byte[32]),
                new CombinedUsers(file, registry),
                new Auth.SignInMethods(List.of(), Enrolments.NONE, ProxyClaims.NONE),
                clock,
                Audit.NONE);
        invitations = new UserInvitations(
                auth.signer(),
                users,
                auth.groupInvitations(),
                namedInSettings::contains,
                withSystemAccount::contains,
                _ -> Optional.empty(),
                (_, _) -> false,
                clock);
        legacyUsers = new LegacyUsers(store, registry);
        legacyCredentials = new LegacyCredentials(store, auth, registry, clock);
    }

    /// Returns this node as it would be after a crash and restart.
    public AuthNode restarted() throws IOException {
        AuthNode next = new AuthNode(directory, disk.copy(), clock);
        usersFile.keySet().forEach(next::addToUsersFile);
        return next;
    }

    /// Returns a well-formed hash that is cheap to create and matches no password.
    public static PasswordHash hash(String salt) {
        return new PasswordHash(
                "$argon2id$v=19$m=19456,t=2,p=1$" + (salt + "A".repeat(22)).substring(0, 21) + "A$" + "A".repeat(43));
    }

    /// Returns the digest with which a client registers its own token.
    public static String digest(String token) throws NoSuchAlgorithmException {
        return Base64.getUrlEncoder()
                .withoutPadding()
                .encodeToString(MessageDigest.getInstance("SHA-256").digest(token.getBytes(StandardCharsets.UTF_8)));
    }

    public void addToUsersFile(UserId name) {
        usersFile.put(name, new Account(name, Set.of(), "file"));
        registry.recordUsersOutsideRegistry(List.of(name));
    }

    public void removeFromUsersFile(UserId name) {
        usersFile.remove(name);
    }

    /// Creates a token for the user and returns a request that carries the token.
    public TestRequest token(UserId user) throws IOException {
        String token = auth.tokens()
                .create(user, Set.of(Scope.USE), Duration.ofDays(30))
                .token();
        return TestRequest.get("/").with("Authorization", "Bearer " + token);
    }

    /// Signs the user in and returns a request that carries the cookie.
    public TestRequest signIn(UserId user) {
        String cookie =
                auth.newSignInCookie(user, TestRequest.get("/")).orElseThrow().value();
        return TestRequest.get("/").with("Cookie", cookie.substring(0, cookie.indexOf(';')));
    }

    /// Returns the request's principal, or empty if this node rejects the credential.
    public Optional<Principal> identify(TestRequest request) {
        return auth.identities().identify(request, Origin.PORTAL) instanceof Identity.Known known
                ? Optional.of(known.principal())
                : Optional.empty();
    }

    public static void replicate(AuthNode... nodes) {
        Stores.exchange(List.of(nodes).stream().map(node -> node.store).toArray(ReplicatedStore[]::new));
    }
}
