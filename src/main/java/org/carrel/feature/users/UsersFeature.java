package org.carrel.feature.users;

import java.util.List;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import org.carrel.auth.Auth;
import org.carrel.auth.identity.ConfirmedAddresses;
import org.carrel.auth.identity.RightsByName;
import org.carrel.cli.CommandGroup;
import org.carrel.cli.Subcommand;
import org.carrel.domain.app.App;
import org.carrel.domain.user.UserId;
import org.carrel.feature.users.api.StudentAccounts;
import org.carrel.peer.rpc.NodeProtocol;
import org.carrel.server.Feature;
import org.carrel.server.FeatureSet;
import org.carrel.server.NodeContext;
import org.carrel.server.RunningNode;
import org.carrel.server.UserServices;
import org.carrel.server.WebServices;
import org.carrel.session.Authors;
import org.carrel.web.page.Tab;

/// Lets administrators add and invite users, and import class lists.
public final class UsersFeature implements Feature {
    @Override
    public List<Subcommand> commands(FeatureSet features) {
        return List.of(new Subcommand("user", CommandGroup.ADMINISTRATORS, 10, UserCommand::new));
    }

    @Override
    public void addCalls(NodeProtocol protocol) {
        ClusterUnusedAccounts.addTo(protocol);
        ClusterAuthors.addTo(protocol);
    }

    @Override
    public Startup open(NodeContext node) {
        UserServices core = node.users;
        Auth auth = core.auth;
        Predicate<UserId> hasRights = name -> hasRightsByName(node, name, RightsByName::existFor);
        LocalUnusedAccounts unused = new LocalUnusedAccounts(
                core.administration, core.file, name -> hasRightsByName(node, name, RightsByName::existForNew));
        node.extensions.provide(UnusedAccounts.class, unused);
        return running -> {
            provideAuthors(node, running);
            UserInvitations invitations = new UserInvitations(
                    auth.signer(),
                    core.administration,
                    auth.groupInvitations(),
                    hasRights,
                    new ClusterUnusedAccounts(running.cluster().views, running.cluster().nodes),
                    node.time);
            UserAdministration users = new UserAdministration(
                    core.administration,
                    core.file::accounts,
                    core.file,
                    invitations,
                    node.mail.map(InvitationMail::createSender),
                    auth::signOutEverywhere);

            WebServices web = running.web();
            InvitationLinkBuilder address = new InvitationLinkBuilder(web.portalAddress);
            web.addPages(new PeoplePage(web.responses, web.links, web.passwords, users).routes());
            web.addTab(Tab.admin("people", 40));
            web.addPages(new InvitationPages(web.responses, auth, node.audit, invitations).routes());
            web.addRoutes(new UserResources(users, address, node.audit).routes());
            RosterResources imports = new RosterResources(users, address, node.audit, node.apps.catalog(), node.time);
            web.addRoutes(imports.routes());
            node.extensions.provide(
                    StudentAccounts.class,
                    new StudentAccountService(imports, unused, node.mail.map(InvitationMail::createRecoverySender)));
        };
    }

    private static void provideAuthors(NodeContext node, RunningNode running) {
        ConfirmedAddresses confirmed =
                node.extensions.find(ConfirmedAddresses.class).orElse(_ -> "");
        var stored = new StoredAuthors(node.users.registry, node.users.administration.profiles(), confirmed);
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
                || node.settings.sessions().accounts().accountOf(name).isPresent();
    }

    private static boolean lists(App app, UserId name) {
        return app.audience().lists(name)
                || app.choices().offered().stream()
                        .flatMap(choice -> choice.options().stream())
                        .anyMatch(option -> option.audience().lists(name));
    }
}
