package org.carrel.server;

import java.io.IOException;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.carrel.auth.Account;
import org.carrel.auth.Auth;
import org.carrel.auth.OidcProviders;
import org.carrel.auth.PasswordProvider;
import org.carrel.auth.ProviderSignIn;
import org.carrel.auth.SubjectLookup;
import org.carrel.auth.file.FileAuthenticator;
import org.carrel.auth.file.UsersFile;
import org.carrel.auth.header.HeaderProviders;
import org.carrel.auth.identity.UserStatuses;
import org.carrel.auth.registry.CombinedUsers;
import org.carrel.auth.registry.ProviderEnrolments;
import org.carrel.auth.registry.ProviderUserMonitor;
import org.carrel.auth.registry.RemoteUserNames;
import org.carrel.auth.registry.UserRegistry;
import org.carrel.auth.registry.UserService;
import org.carrel.base.AlertSource;
import org.carrel.base.Closer;
import org.carrel.base.Loop;
import org.carrel.base.audit.Audit;
import org.carrel.cluster.claim.Gateways;
import org.carrel.cluster.store.ReplicatedStore;
import org.carrel.cluster.trust.ClusterKey;
import org.carrel.cluster.view.Views;
import org.carrel.config.ProviderSettings;
import org.carrel.config.Settings;
import org.carrel.domain.access.UserStatus;
import org.carrel.domain.user.GroupMapping;
import org.carrel.domain.user.Principal;
import org.carrel.domain.user.ProviderId;
import org.carrel.domain.user.UserId;
import org.carrel.peer.legacy.LegacyBridge;
import org.carrel.peer.legacy.LegacyCredentials;
import org.carrel.peer.legacy.LegacyUids;
import org.carrel.peer.legacy.LegacyUsers;
import org.carrel.server.health.UsersFileMismatchAlerts;
import org.carrel.server.host.StateDirectory;
import org.carrel.server.users.GatewayUsers;
import org.carrel.server.users.ProviderLookupAssignment;
import org.carrel.server.users.RemoteUserStatuses;
import org.carrel.server.users.RemoteUsersFiles;
import org.carrel.server.users.SessionTokenRefresher;
import org.carrel.server.users.SessionUserMonitor;
import org.carrel.server.users.SystemAccountNames;
import org.carrel.server.users.TokenProviders;

/// Opens the users file, the user registry, the identity providers and authentication.
public final class UserServices {
    public final UsersFile file;
    public final UserRegistry registry;

    public final CombinedUsers directory;
    public final UserStatuses statuses;
    public final UserService administration;
    public final SystemAccountNames systemAccounts;
    public final Auth auth;
    final ProviderSignIn providers;
    final TokenProviders tokenProviders;
    private final ProviderEnrolments enrolments;
    private final RemoteUserStatuses remoteStatuses = new RemoteUserStatuses();
    private final BooleanSupplier isGateway;
    private volatile Runnable askGateways = () -> {};
    private final List<PasswordProvider> passwordProviders;
    /// Checks whether a user name is taken on other nodes. Until this node is connected to its cluster, the result
    /// is always `Unknown`.
    private volatile RemoteUserNames otherNodes;

    UserServices(
            Settings settings,
            ReplicatedStore store,
            LegacyBridge legacy,
            PasswordProviders unopened,
            Optional<ClusterKey> clusterKey,
            Audit audit,
            InstantSource time,
            Closer closer)
            throws IOException {
        otherNodes =
                _ -> new RemoteUserNames.Availability.Unknown(settings.node().name());
        RemoteUserNames namesOnOtherNodes = name -> otherNodes.check(name);
        file = closer.add(UsersFile.open(settings.signIn().usersFile(), time));
        isGateway = store::isGateway;
        registry = new UserRegistry(store, time);

        legacy.add(new LegacyUsers(store, registry));
        registry.follow(file);
        legacy.add(new LegacyUids(registry));
        directory = new CombinedUsers(file, registry);
        statuses = new UserStatuses(registry, this::statusOf, () -> directory.version() + remoteStatuses.version());
        systemAccounts = new SystemAccountNames(settings.sessions().accounts());
        List<ProviderSettings> configured = settings.signIn().providers();
        enrolments = new ProviderEnrolments(
                registry,
                file,
                namesOnOtherNodes,
                (name, claims) -> systemAccounts.isTakenFor(name, claims, configured),
                groupMappings(settings),
                time);
        passwordProviders = unopened.open(settings.signIn().providers(), time);
        HeaderProviders proxies = new HeaderProviders(settings.signIn().providers());
        administration = new UserService(
                registry,
                file,
                namesOnOtherNodes,
                proxies.ids(),
                OidcProviders.ids(settings.signIn().providers()));
        auth = new Auth(
                StateDirectory.AUTH.in(settings),
                store,
                registry,
                clusterKey.flatMap(key -> key.tryDerive(ClusterServices.COOKIES)),
                directory,
                new Auth.SignInMethods(
                        Stream.concat(
                                        Stream.of(new FileAuthenticator(
                                                file,
                                                registry::passwordEntry,
                                                registry::nameByListedAddress,
                                                directory,
                                                administration::mustSignInAtProvider)),
                                        passwordProviders.stream())
                                .toList(),
                        enrolments,
                        proxies),
                time,
                audit);
        legacy.add(new LegacyCredentials(store, auth, registry, time));
        // Use the wall clock, because the monotonic clock would not reflect a correction made after startup.
        InstantSource wallTime = InstantSource.system();
        providers = auth.providerSignIn(
                OidcProviders.open(settings.signIn().providers(), settings.portal(), wallTime), wallTime);

        tokenProviders = TokenProviders.of(settings.signIn().providers(), registry::user);
    }

    /// Starts the checks that compare this node's users with the other nodes' users files and with the identity
    /// providers.
    void connect(NodeContext node, ClusterServices cluster) {
        otherNodes = new RemoteUsersFiles(cluster.views, cluster.nodes, node.time);
        node.apps.configured.onReload(() -> enrolments.revise(
                node.apps.configured.outdated().covers("sign-in.providers")
                        ? Map.of()
                        : groupMappings(node.revisions.appliedSinceStart().orElse(node.settings))));
        Map<ProviderId, SubjectLookup> lookups = providers.lookups();
        passwordProviders.forEach(it -> lookups.put(it.id(), it));
        ProviderLookupAssignment duty = new ProviderLookupAssignment(
                node.settings.node().name(), cluster::isGateway, cluster.views, auth.tokens()::holders, node.time);
        ProviderUserMonitor providerWatch =
                node.closer.add(new ProviderUserMonitor(lookups, registry, enrolments, duty, node.time));
        if (!tokenProviders.providerIds().isEmpty())
            node.closer
                    .add(new SessionTokenRefresher(
                            tokenProviders, duty, providerWatch::checkNow, cluster.views, cluster.nodes, node.time))
                    .open();
        for (AlertSource alerts : List.of(
                registry,
                providerWatch,
                enrolments,
                new UsersFileMismatchAlerts(cluster.views, cluster.nodes, () -> file.summarize(""))))
            node.extensions.provide(AlertSource.class, alerts);
    }

    /// Starts checking that a gateway still knows the users of this node's sessions.
    void monitorSessions(NodeContext node, ClusterServices cluster, Views sessions) {
        node.extensions.provide(GatewayUsers.class, GatewayUsers.local(directory));
        Gateways gateways = new Gateways(node.settings.node().name(), cluster::isGateway, cluster.views);
        Loop loop = node.closer.add(Loop.onDemand(
                "session-users",
                UsersFile.POLL_INTERVAL,
                new SessionUserMonitor(sessions, this::isInDoubt, gateways, cluster.nodes, remoteStatuses, node.time)));
        askGateways = loop::request;
        file.onChange(askGateways);
    }

    /// Returns all users who can sign in on this node, sorted by name.
    public List<Principal> all() {
        return administration.principals(file.accounts());
    }

    public boolean canSignIn(UserId name) {
        return directory.find(name).isPresent();
    }

    private UserStatus statusOf(UserId name) {
        UserStatus local = directory.statusOf(name);
        if (!isInDoubt(name)) return local;
        askGateways.run();
        return remoteStatuses.of(name, local);
    }

    /// The users file of a node that is only an agent proves nothing, because nobody signs in with it.
    private boolean isInDoubt(UserId name) {
        return !Account.isReserved(name)
                && !directory.isRegistered(name)
                && !(isGateway.getAsBoolean() && file.find(name).isPresent());
    }

    private static Map<ProviderId, GroupMapping> groupMappings(Settings settings) {
        return settings.signIn().providers().stream()
                .collect(Collectors.toMap(ProviderSettings::id, ProviderSettings::groups));
    }
}
