package org.carrel.tools.simulator.state;

import static org.carrel.tools.simulator.state.StateInvariantViolation.Invariant.NOTHING_INHERITED;
import static org.carrel.tools.simulator.state.StateInvariantViolation.require;
import static org.carrel.tools.simulator.state.StateInvariantViolation.requireRight;

import java.io.IOException;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.carrel.auth.Tokens;
import org.carrel.auth.identity.Identities.Identity;
import org.carrel.domain.access.AccessPolicy;
import org.carrel.domain.access.AccessRule;
import org.carrel.domain.access.Credential;
import org.carrel.domain.access.Requester;
import org.carrel.domain.route.Origin;
import org.carrel.domain.user.Principal;
import org.carrel.domain.user.Scope;
import org.carrel.domain.user.UserId;
import org.carrel.feature.users.UserInvitations.Status;
import org.carrel.support.AuthNode;
import org.carrel.support.TestRequest;
import org.carrel.tools.simulator.state.StateReferenceModel.Carrier;
import org.carrel.tools.simulator.state.StateReferenceModel.Event;
import org.carrel.tools.simulator.state.UsersSimulation.Person;
import org.carrel.tools.simulator.state.UsersSimulation.User;

/// Simulates users who create and revoke tokens, and sign in and out. Each credential is then tried at every gateway.
/// No simulation runs long enough for a credential to expire.
final class CredentialsSimulation implements SimulatedFeature {
    private static final Duration LIFE = Duration.ofDays(30);
    private static final int TOKEN_ID_LENGTH = 12;

    private final StateSimulationCluster cluster;
    private final StateReferenceModel model;
    private final UsersSimulation users;
    private final List<Token> tokens = new ArrayList<>();
    private final List<SignIn> signIns = new ArrayList<>();
    private final List<SignOut> signOuts = new ArrayList<>();

    private record Token(String label, Person owner, Scope scope, TestRequest request, Event created) {}

    /// @param invitation a link for choosing a new password, which was issued at the same time
    /// @param known      the sign-outs from all browsers that the gateway had received
    /// @param earlier    the number of such sign-outs in the whole cluster until then
    private record SignIn(
            String label,
            User user,
            String password,
            TestRequest request,
            String invitation,
            List<SignOut> known,
            int earlier) {}

    /// A sign-out from all browsers.
    /// @param at the time according to the gateway's clock
    private record SignOut(UserId name, Optional<SignIn> spared, Instant at, Event event) {}

    CredentialsSimulation(StateSimulationCluster cluster, UsersSimulation users) {
        this.cluster = cluster;
        this.model = cluster.model;
        this.users = users;
    }

    @Override
    public void act(StateSimulationNode node) throws IOException, InterruptedException {
        Optional<User> chosen = cluster.any(users.at(node)).filter(it -> users.isActive(node, it.person()));
        if (chosen.isEmpty()) return;
        User user = chosen.get();
        switch (cluster.random.nextInt(9)) {
            case 0, 1 -> createToken(node, user);
            case 2 -> revokeToken(node, user);
            case 3, 4, 5 -> signIn(node, user);
            case 6 -> signOut(node, user);
            default -> signOutEverywhere(node, user);
        }
    }

    private void createToken(StateSimulationNode node, User user) throws IOException {
        int number = cluster.nextNumber();
        String secret = Tokens.PREFIX + "%043d".formatted(number);
        Scope scope = cluster.oneOf(List.of(Scope.USE, Scope.ADMIN, Scope.METRICS));
        String label = "token " + number;
        String digest = digest(secret);
        cluster.log(node, "creates " + label + " with the scope " + scope + " for " + user);
        node.auth
                .tokens()
                .registerDigest(user.name(), Set.of(scope), LIFE, digest)
                .orElseThrow();
        TestRequest request = TestRequest.get("/").with("Authorization", "Bearer " + secret);
        Event created = model.add(node, new Carrier("tokens", digest), label, "");
        tokens.add(new Token(label, user.person(), scope, request, created));
    }

    private void revokeToken(StateSimulationNode node, User user) throws IOException {
        Optional<Token> chosen = cluster.any(tokens.stream()
                .filter(token -> token.owner() == user.person() && isValid(node, token))
                .toList());
        if (chosen.isEmpty()) return;
        Carrier carrier = chosen.get().created().carrier();
        cluster.log(node, "revokes " + chosen.get().label());
        node.auth.tokens().revoke(user.name(), carrier.key().substring(0, TOKEN_ID_LENGTH));
        model.add(node, carrier, chosen.get().label() + " revoked", "");
    }

    private void signIn(StateSimulationNode node, User user) {
        String label = "sign-in " + cluster.nextNumber();
        cluster.log(node, "starts " + label + " for " + user);
        String cookie = node.auth
                .newSignInCookie(user.name(), TestRequest.get("/"))
                .orElseThrow()
                .value();
        signIns.add(new SignIn(
                label,
                user,
                passwordOf(node, user.name()),
                TestRequest.get("/").with("Cookie", cookie.substring(0, cookie.indexOf(';'))),
                node.invitations
                        .createForUser(node.users.user(user.name()).orElseThrow(), LIFE)
                        .code(),
                signOutsOf(node, user.name()),
                signOuts.size()));
    }

    private void signOut(StateSimulationNode node, User user) throws IOException, InterruptedException {
        Optional<SignIn> chosen = anyValidSignIn(node, user);
        if (chosen.isEmpty()) return;
        cluster.log(node, "ends " + chosen.get().label());
        Carrier carrier =
                node.changedBy(() -> node.auth.signOut(chosen.get().request())).getFirst();
        model.add(node, carrier, chosen.get().label() + " ended", "");
    }

    private void signOutEverywhere(StateSimulationNode node, User user) throws IOException, InterruptedException {
        Optional<SignIn> spared = cluster.oneIn(2) ? anyValidSignIn(node, user) : Optional.empty();
        TestRequest request = spared.map(SignIn::request).orElse(TestRequest.get("/"));
        cluster.log(
                node,
                "ends all sign-ins of " + user
                        + spared.map(it -> " except " + it.label()).orElse(""));
        Carrier carrier = node.changedBy(() -> node.auth.signOutEverywhere(user.name(), request))
                .getFirst();
        Event event = model.add(node, carrier, user.name() + " signed out", "");
        signOuts.add(new SignOut(user.name(), spared, node.clock.instant(), event));
    }

    private Optional<SignIn> anyValidSignIn(StateSimulationNode node, User user) {
        return cluster.any(signIns.stream()
                .filter(it -> it.user().equals(user) && who(node, it.request()).isPresent())
                .toList());
    }

    @Override
    public void check(StateSimulationNode node) {
        if (!node.isGateway) return;
        for (Token token : tokens) check(node, token);
        for (SignIn signIn : signIns) check(node, signIn);
    }

    private void check(StateSimulationNode node, Token token) {
        Optional<Principal> who = identify(node, token.request(), token.owner(), token.label());
        requireRight(who.isPresent(), isValid(node, token), node, token.label());
        if (who.isEmpty()) return;
        Requester requester = Requester.of(Credential.TOKEN, who.get());
        requireRight(
                AccessPolicy.allows(requester, AccessRule.ADMIN),
                token.scope() == Scope.ADMIN && users.isIn(node, token.owner(), "admin"),
                node,
                token.label() + " administers");
        requireRight(
                AccessPolicy.allows(requester, AccessRule.SESSION),
                token.scope() == Scope.USE,
                node,
                token.label() + " opens sessions");
    }

    private boolean isValid(StateSimulationNode node, Token token) {
        return node.has(token.created())
                && !model.happened(node, token.label() + " revoked")
                && users.isActive(node, token.owner());
    }

    private void check(StateSimulationNode node, SignIn signIn) {
        User user = signIn.user();
        boolean isUnchanged = users.isActive(node, user.person())
                && users.named(node, user.name()).equals(Optional.of(user.person()))
                && passwordOf(node, user.name()).equals(signIn.password());
        requireRight(
                node.invitations.find(signIn.invitation()) instanceof Status.Valid,
                isUnchanged,
                node,
                "the invitation that was issued with " + signIn.label());
        boolean isAccepted =
                identify(node, signIn.request(), user.person(), signIn.label()).isPresent();
        List<SignOut> missed = signOutsOf(node, user.name()).stream()
                .filter(it -> !signIn.known().contains(it) && it.spared().orElse(null) != signIn)
                .toList();
        boolean mustEnd = !isUnchanged
                || model.happened(node, signIn.label() + " ended")
                || missed.stream().anyMatch(signOut -> mustEnd(signIn, signOut));
        // Either result is allowed after an earlier sign-out that the sign-in's gateway had not received.
        if (mustEnd || missed.isEmpty()) requireRight(isAccepted, !mustEnd, node, signIn.label());
    }

    /// A sign-out must end every sign-in that came before it in true time. There is one exception: its gateway has
    /// missed an earlier sign-out of the user, and its clock is also behind the time of the earlier sign-outs.
    private boolean mustEnd(SignIn signIn, SignOut signOut) {
        boolean hasSeenAll =
                signIn.known().stream().allMatch(it -> signOut.event().saw(it.event()));
        boolean isLaterByClock = signIn.known().stream()
                .allMatch(it -> it.at().plusSeconds(signIn.known().size()).isBefore(signOut.at()));
        return signOuts.indexOf(signOut) >= signIn.earlier() && (hasSeenAll || isLaterByClock);
    }

    private List<SignOut> signOutsOf(StateSimulationNode node, UserId name) {
        return signOuts.stream()
                .filter(it -> it.name().equals(name) && node.has(it.event()))
                .toList();
    }

    private Optional<Principal> identify(StateSimulationNode node, TestRequest request, Person owner, String label) {
        Optional<Principal> who = who(node, request);
        who.ifPresent(principal -> require(
                users.named(node, principal.person()).equals(Optional.of(owner)),
                NOTHING_INHERITED,
                () -> node + " accepts " + label + " of " + owner + " for " + users.named(node, principal.person())));
        return who;
    }

    private static Optional<Principal> who(StateSimulationNode node, TestRequest request) {
        return node.auth.identities().identify(request, Origin.PORTAL) instanceof Identity.Known known
                ? Optional.of(known.principal())
                : Optional.empty();
    }

    private static String passwordOf(StateSimulationNode node, UserId name) {
        return node.users
                .user(name)
                .flatMap(it -> it.administered().passwordHash())
                .orElse("");
    }

    private static String digest(String token) {
        try {
            return AuthNode.digest(token);
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException(impossible);
        }
    }
}
