package org.carrel.auth;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.carrel.auth.SignedIdentities.Proven;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.user.Principal;
import org.carrel.domain.user.UserId;
import org.carrel.base.http.Header;
import org.carrel.base.http.RequestHead;
import org.carrel.auth.identity.Accounts;
import org.carrel.base.audit.Audit;
import org.carrel.session.access.HandOverCodes;
import org.carrel.cluster.store.ReplicatedStore;

/// Everything about who is asking, opened together. Its directory holds the signing `key`. Tokens and sign-outs
/// are in the replicated store.
public final class Auth {
    private final Revocations revocations;
    private final Tokens tokens;
    private final SignIn signIn;
    private final SignedIdentities identities;
    private final ProxySignIn proxySignIn;
    private final Csrf csrf;
    private final OriginHandover handOver;
    private final FrameSignIn frames;
    private final PortalCookie portal;
    private final VisitorCookie visitors;

    private final Codes codes;
    private final Signer signer;
    private final Confirmations confirmations;
    private final GroupInvitations groupInvitations;
    private final UserDirectory userDirectory;
    private final InstantSource clock;

    private Auth(
            Path directory,
            ReplicatedStore store,
            Accounts accounts,
            Optional<byte[]> shared,
            UserDirectory userDirectory,
            List<Authenticator> ways,
            Enrolments enrolments,
            ProxyClaims proxies,
            InstantSource clock,
            Audit audit)
            throws IOException {
        Signer own = Signer.open(directory.resolve("key"));
        signer = shared.map(own::sharing).orElse(own);
        this.userDirectory = userDirectory;
        this.clock = clock;
        tokens = new Tokens(store, accounts, clock);
        revocations = new Revocations(store, clock);
        groupInvitations = new GroupInvitations(store, clock);
        codes = new Codes(clock);
        portal = new PortalCookie(signer, clock);
        OriginCookie origins = new OriginCookie(signer, clock);
        visitors = new VisitorCookie(signer, clock);
        signIn = new SignIn(ways, enrolments, new LoginThrottle(clock), userDirectory, audit);
        FrameCookie framed = new FrameCookie(signer, clock);
        identities = new SignedIdentities(
                userDirectory, accounts, tokens, portal, origins, visitors, framed, revocations, proxies);
        proxySignIn = new ProxySignIn(proxies, signIn, identities, portal, revocations);
        csrf = new Csrf(signer, identities);
        confirmations = new Confirmations(signer, identities, clock);
        handOver = new OriginHandover(signer, origins);
        frames = new FrameSignIn(framed, identities, handOver);
    }

    /// @param directory of this node's own, made when missing
    /// @param accounts  of all ways together
    /// @param ways      asked in this order
    /// @param enrolments of those whom a directory knows
    /// @param audit     hears of every attempt to sign in
    /// @throws IOException when a file can't be read or written; the message says what to do
    public static Auth open(
            Path directory,
            ReplicatedStore store,
            UserDirectory userDirectory,
            List<Authenticator> ways,
            InstantSource clock,
            Audit audit)
            throws IOException {
        return open(
                directory,
                store,
                Accounts.BY_NAME,
                Optional.empty(),
                userDirectory,
                ways,
                Enrolments.NONE,
                ProxyClaims.NONE,
                clock,
                audit);
    }

    /// @param shared 32 bytes that all nodes of a cluster have: who signed in at one is signed in at all
    /// @param proxies that have signed people in
    public static Auth open(
            Path directory,
            ReplicatedStore store,
            Accounts accounts,
            Optional<byte[]> shared,
            UserDirectory userDirectory,
            List<Authenticator> ways,
            Enrolments enrolments,
            ProxyClaims proxies,
            InstantSource clock,
            Audit audit)
            throws IOException {
        if (!Files.isDirectory(directory))
            Files.createDirectories(
                    directory, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        return new Auth(directory, store, accounts, shared, userDirectory, ways, enrolments, proxies, clock, audit);
    }

    /// The same for those who prove elsewhere who they are.
    /// @param wallTime the clock that the providers compare with their own
    public ProviderSignIn signInAt(List<RedirectProvider> providers, InstantSource wallTime) {
        return new ProviderSignIn(providers, signer, signIn, identities, portal, revocations, confirmations, wallTime);
    }

    /// The same for those whom a proxy in front of Carrel has signed in.
    public ProxySignIn proxySignIn() {
        return proxySignIn;
    }

    public SignedIdentities identities() {
        return identities;
    }

    public SignIn signIn() {
        return signIn;
    }

    public Tokens tokens() {
        return tokens;
    }

    public Csrf csrf() {
        return csrf;
    }

    public Confirmations confirmations() {
        return confirmations;
    }

    public GroupInvitations groupInvitations() {
        return groupInvitations;
    }

    /// What it signs, all gateways believe.
    public Signer signer() {
        return signer;
    }

    public FrameSignIn frames() {
        return frames;
    }

    public OriginHandover handOver() {
        return handOver;
    }

    public Revocations revocations() {
        return revocations;
    }

    /// For sessions of this node.
    public HandOverCodes codes() {
        return codes;
    }

    /// the cookie of a new sign-in
    public Header welcome(Account account, RequestHead head) {
        return portal.begin(account, revocations.newSignInId(account.user(), Optional.empty()), head.scheme());
    }

    /// the same, for somebody whose account has just changed
    public Optional<Header> welcome(UserId user, RequestHead head) {
        return userDirectory.find(user).map(account -> welcome(account, head));
    }

    /// Whom this browser is known as without an account. Nothing on the portal is theirs but the way to their sessions.
    public Optional<Principal> visitor(RequestHead head) {
        return visitors.read(head).map(signedIn -> SignedIdentities.visitor(signedIn.user()));
    }

    /// the cookie of a new visitor
    public Header welcomeVisitor(RequestHead head) {
        return visitors.begin(head);
    }

    /// @return the next portal cookie, when the one that came is past half its life
    public Optional<Header> renewed(RequestHead head) {
        return identities
                .provenOnPortal(head)
                .flatMap(it -> portal.renewed(it.signedIn(), it.account(), head.scheme()));
    }

    /// Ends this sign-in everywhere: on the portal and on the origins it was handed over to, at this node at once, at
    /// others as soon as they hear of it.
    public void signOut(RequestHead head) throws IOException {
        Optional<Proven> proven = identities.provenOnPortal(head);
        if (proven.isPresent()) revocations.revoke(proven.get().signedIn().login());
    }

    /// The same for all sign-ins of this user, but for the one that asks, where it is theirs.
    public void signOutEverywhere(UserId user, RequestHead asked) throws IOException {
        revocations.revokeAll(
                user,
                identities
                        .provenOnPortal(asked)
                        .map(Proven::signedIn)
                        .filter(it -> it.user().equals(user))
                        .map(SignedIn::login));
    }

    /// What the browser of somebody who signed out is to forget.
    public List<Header> signedOut(RequestHead head) {
        boolean elsewhere = !(AuthCookies.find(head, AuthCookies.PROVIDER) instanceof AuthCookies.Found.None);
        return (elsewhere ? Stream.of(AuthCookies.PORTAL, AuthCookies.PROVIDER) : Stream.of(AuthCookies.PORTAL))
                .map(name -> AuthCookies.clear(head.scheme(), name))
                .toList();
    }

    /// @return a one-use code for the owner of this session, already known to be that
    /// @throws IOException when the session's node doesn't answer
    public Optional<String> promise(HandOverCodes at, RequestHead head, SessionId session, String challenge)
            throws IOException, InterruptedException {
        return promise(at, identities.provenOnPortal(head).map(Proven::signedIn), session, challenge);
    }

    /// The same for a visitor.
    public Optional<String> promiseVisitor(HandOverCodes at, RequestHead head, SessionId session, String challenge)
            throws IOException, InterruptedException {
        return promise(at, visitors.read(head), session, challenge);
    }

    private Optional<String> promise(HandOverCodes at, Optional<SignedIn> who, SessionId session, String challenge)
            throws IOException, InterruptedException {
        return who.isEmpty() ? Optional.empty() : handOver.promise(at, who.get(), session, challenge);
    }
}
