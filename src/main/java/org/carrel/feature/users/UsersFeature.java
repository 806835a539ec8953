package org.carrel.feature.users;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import org.carrel.auth.Auth;
import org.carrel.auth.identity.Possessions;
import org.carrel.auth.identity.RightsByName;
import org.carrel.auth.identity.UserAddresses;
import org.carrel.cli.CommandGroup;
import org.carrel.cli.Subcommand;
import org.carrel.cluster.store.ReplicatedMap;
import org.carrel.cluster.view.MinimumVersion;
import org.carrel.domain.app.App;
import org.carrel.domain.user.UserId;
import org.carrel.feature.users.api.CourseConfirmations;
import org.carrel.feature.users.api.StudentAccounts;
import org.carrel.feature.users.email.AccountAddresses;
import org.carrel.feature.users.email.AccountMail;
import org.carrel.feature.users.email.AddressResources;
import org.carrel.feature.users.email.AddressStore;
import org.carrel.feature.users.email.PasswordResets;
import org.carrel.feature.users.email.ResetCheck;
import org.carrel.feature.users.email.ResetPages;
import org.carrel.feature.users.email.ResetRequests;
import org.carrel.peer.rpc.NodeProtocol;
import org.carrel.server.Feature;
import org.carrel.server.FeatureSet;
import org.carrel.server.NodeContext;
import org.carrel.server.RunningNode;
import org.carrel.server.UserServices;
import org.carrel.server.WebServices;
import org.carrel.server.users.SystemAccountNames;
import org.carrel.session.Authors;
import org.carrel.web.page.Tab;

/// Lets administrators add and invite users, and import class lists. Lets users reset their password by email.
public final class UsersFeature implements Feature {
    @Override
    public List<Subcommand> commands(FeatureSet features) {
        return List.of(new Subcommand("user", CommandGroup.ADMINISTRATORS, 10, UserCommand::new));
    }

    @Override
    public void addCalls(NodeProtocol protocol) {
        ClusterUnusedAccounts.addTo(protocol);
        ClusterAuthors.addTo(protocol);
        ClusterResetCheck.addTo(protocol);
    }

    @Override
    public Startup open(NodeContext node) throws IOException {
        UserServices core = node.users;
        Auth auth = core.auth;
        Predicate<UserId> hasRights = name -> hasRightsByName(node, name, RightsByName::existFor);
        LocalUnusedAccounts unused = new LocalUnusedAccounts(
                core.administration, core.file, name -> hasRightsByName(node, name, RightsByName::existForNew));
        node.extensions.provide(UnusedAccounts.class, unused);
        AccountAddresses addresses = openAddresses(node);
        LastSeen lastSeen = node.closer.add(new LastSeen(node.store, core.registry));
        List<ReplicatedMap<?>> details = new ArrayList<>(addresses.store().records());
        details.add(lastSeen.records());
        node.closer.add(new RemovedUserDetails(core.registry, details).start());
        auth.identities().onAuthenticated(lastSeen::note);
        return running -> {
            provideAuthors(node, running, addresses.store());
            PasswordResets resets = serveEmail(node, running, addresses);
            UserInvitations invitations = new UserInvitations(
                    auth.signer(),
                    core.administration,
                    auth.groupInvitations(),
                    hasRights,
                    name -> takesSystemAccount(node, name),
                    new ClusterUnusedAccounts(running.cluster().views, running.cluster().nodes),
                    resets::isCurrent,
                    node.time);
            UserAdministration users = new UserAdministration(
                    core.administration,
                    core.file::accounts,
                    core.file,
                    invitations,
                    node.mail.map(InvitationMail::createSender),
                    auth::signOutEverywhere,
                    lastSeen);

            WebServices web = running.web();
            InvitationLinkBuilder address = new InvitationLinkBuilder(web.portalAddress);
            web.addPages(new PeoplePage(web.responses, web.links, web.passwords, users).routes());
            web.addTab(Tab.admin("people", 40));
            web.addPages(new InvitationPages(web.responses, auth, node.audit, invitations).routes());
            web.addRoutes(new UserResources(users, address, node.audit).routes());
            web.addRoutes(handOvers(node, running).routes());
            RosterResources imports = new RosterResources(users, address, node.audit, node.apps.catalog(), node.time);
            web.addRoutes(imports.routes());
            node.extensions.provide(StudentAccounts.class, new StudentAccountService(imports, unused, resets));
        };
    }

    private static HandOverResources handOvers(NodeContext node, RunningNode running) {
        return new HandOverResources(
                node.users.administration,
                () -> node.extensions.all(Possessions.class),
                // COMPAT(0.17.0): Older nodes would also hand over what others have shared.
                () -> MinimumVersion.V0_18.nodesInDoubt(running.cluster().views.current()),
                node.audit);
    }

    private static AccountAddresses openAddresses(NodeContext node) throws IOException {
        CourseConfirmations courses = (user, address) ->
                node.extensions.all(CourseConfirmations.class).stream().anyMatch(it -> it.include(user, address));
        var addresses =
                new AccountAddresses(new AddressStore(node.store), node.users.registry, node.users.file, courses);
        node.extensions.provide(UserAddresses.class, addresses);
        return addresses;
    }

    private static PasswordResets serveEmail(NodeContext node, RunningNode running, AccountAddresses addresses) {
        Auth auth = node.users.auth;
        var mail = new AccountMail(node.mail, node.settings.portal(), auth.signer(), node.time);
        var gateways =
                new ClusterResetCheck(node.settings.node().name(), running.cluster().views, running.cluster().nodes);
        var resets = new PasswordResets(addresses, mail, node.users.administration, gateways);
        ResetRequests requests = node.closer.add(new ResetRequests(resets, node.audit, node.time));
        node.extensions.provide(ResetCheck.class, resets::allowsElsewhere);
        WebServices web = running.web();
        web.addRoutes(new AddressResources(addresses, mail, node.audit).routes());
        web.addPages(new ResetPages(web.responses, auth, node.audit, resets, requests).routes());
        return resets;
    }

    private static void provideAuthors(NodeContext node, RunningNode running, AddressStore addresses) {
        var stored = new StoredAuthors(node.users.registry, node.users.administration.profiles(), addresses::addressOf);
        var remote = new ClusterAuthors(running.cluster().views, running.cluster().nodes);
        node.extensions.provide(Authors.class, user -> node.store.isGateway() ? stored.of(user) : remote.of(user));
        node.extensions.provide(ClusterAuthors.Gateway.class, stored::of);
    }

    /// Returns whether anyone with this user name would get existing rights. This can happen because the settings,
    /// Linux accounts and some features identify users only by name.
    private static boolean hasRightsByName(NodeContext node, UserId name, BiPredicate<RightsByName, UserId> exist) {
        return node.extensions.all(RightsByName.class).stream().anyMatch(rights -> exist.test(rights, name))
                || node.apps.configured.entries().stream().anyMatch(entry -> lists(entry.app(), name))
                || node.apps.configured.machines().stream()
                        .anyMatch(app -> app.audience().lists(name))
                || node.users.systemAccounts.mayHaveAccount(name)
                || takesAttachedAccount(node, name);
    }

    private static boolean takesSystemAccount(NodeContext node, UserId name) {
        return node.users.systemAccounts.allowsTakeover(name) || takesAttachedAccount(node, name);
    }

    /// An app that is attached to a running RStudio Server has its own `accounts` setting.
    private static boolean takesAttachedAccount(NodeContext node, UserId name) {
        return node.apps.configured.entries().stream()
                .flatMap(entry -> entry.app().attachment().stream())
                .anyMatch(attachment -> new SystemAccountNames(attachment.accounts()).isTaken(name));
    }

    private static boolean lists(App app, UserId name) {
        return app.audience().lists(name)
                || app.choices().offered().stream()
                        .flatMap(choice -> choice.options().stream())
                        .anyMatch(option -> option.audience().lists(name));
    }
}
