package org.carrel.auth;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.carrel.auth.RequestAuthenticator.VerifiedSignIn;
import org.carrel.auth.identity.Accounts;
import org.carrel.auth.identity.HandOverCodes;
import org.carrel.base.audit.Audit;
import org.carrel.base.file.FileModes;
import org.carrel.base.http.Header;
import org.carrel.base.http.RequestHead;
import org.carrel.cluster.store.ReplicatedStore;
import org.carrel.domain.route.Origin;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.Principal;
import org.carrel.domain.user.UserId;

/// Creates and provides the components that authenticate requests. The signing key is stored in the file `key` in the
/// node's authentication directory. Tokens and sign-outs are kept in the replicated store.
public final class Auth {
    private final Revocations revocations;
    private final Tokens tokens;
    private final SignInService signIn;
    private final RequestAuthenticator identities;
    private final ProxySignIn proxySignIn;
    private final Csrf csrf;
    private final OriginHandover handOver;
    private final FrameSignIn frames;
    private final PortalCookie portal;
    private final OriginCookie origins;
    private final VisitorCookie visitors;

    private final InMemoryHandoverCodes codes;
    private final Signer signer;
    private final Confirmations confirmations;
    private final GroupInvitations groupInvitations;
    private final UserDirectory userDirectory;

    /// @param authenticators the authenticators, in the order in which they are tried
    /// @param enrolments registers the users whom an identity provider has authenticated
    /// @param proxies reads the identities that authenticating proxies assert
    public record SignInMethods(List<Authenticator> authenticators, Enrolments enrolments, ProxyClaims proxies) {}

    /// @param directory this node's authentication directory, which is created if it does not exist
    /// @param userDirectory looks up the users of all sign-in methods
    /// @param audit records every sign-in attempt
    /// @param sharedKey a 32-byte key that all nodes of the cluster share, which makes a sign-in valid on every
    ///     node
    /// @throws IOException if a file cannot be read or written; the message says what to do
    public Auth(
            Path directory,
            ReplicatedStore store,
            Accounts accounts,
            Optional<byte[]> sharedKey,
            UserDirectory userDirectory,
            SignInMethods methods,
            InstantSource clock,
            Audit audit)
            throws IOException {
        if (!Files.isDirectory(directory)) Files.createDirectories(directory, FileModes.PRIVATE_DIRECTORY);
        Signer own = Signer.open(directory.resolve("key"));
        signer = sharedKey.map(own::withSharedKey).orElse(own);
        this.userDirectory = userDirectory;
        tokens = new Tokens(store, accounts, clock);
        revocations = new Revocations(store, clock);
        groupInvitations = new GroupInvitations(store, clock);
        codes = new InMemoryHandoverCodes(clock);
        portal = new PortalCookie(signer, clock);
        origins = new OriginCookie(signer, clock);
        visitors = new VisitorCookie(signer, clock);
        FrameCookie framed = new FrameCookie(signer, clock);
        identities = new RequestAuthenticator(
                userDirectory, accounts, tokens, portal, origins, visitors, framed, revocations, methods.proxies());
        signIn = new SignInService(
                methods.authenticators(),
                methods.enrolments(),
                new LoginThrottle(clock),
                userDirectory,
                identities::noteAuthenticated,
                audit);
        proxySignIn = new ProxySignIn(methods.proxies(), signIn, identities, portal, revocations);
        csrf = new Csrf(signer, identities);
        confirmations = new Confirmations(signer, identities, clock);
        handOver = new OriginHandover(signer, origins);
        frames = new FrameSignIn(framed, identities, handOver);
    }

    /// Returns the sign-in flow for users who authenticate at an external identity provider.
    /// @param wallTime the wall clock, which must agree with the providers' clocks
    public ProviderSignIn providerSignIn(List<RedirectProvider> providers, InstantSource wallTime) {
        return new ProviderSignIn(providers, signer, signIn, identities, portal, revocations, confirmations, wallTime);
    }

    /// Returns the sign-in flow for users whom a proxy in front of Carrel has authenticated.
    public ProxySignIn proxySignIn() {
        return proxySignIn;
    }

    public RequestAuthenticator identities() {
        return identities;
    }

    public SignInService signIn() {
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

    /// Returns the signer, whose signatures all gateways accept.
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

    /// Returns the handover codes for this node's sessions.
    public HandOverCodes codes() {
        return codes;
    }

    /// Returns the cookie for a sign-in that follows the browser's previous one. Another user is signed out.
    public Header nextSignInCookie(Account account, RequestHead head) {
        return portal.issue(account, identities.nextSignInId(account, Optional.empty(), head), head.scheme());
    }

    /// Returns the cookie for a new sign-in.
    public Header newSignInCookie(Account account, RequestHead head) {
        return portal.issue(account, revocations.newSignInId(account.user(), Optional.empty()), head.scheme());
    }

    /// Returns the cookie for a new sign-in of a user whose account has just changed.
    public Optional<Header> newSignInCookie(UserId user, RequestHead head) {
        return userDirectory.find(user).map(account -> newSignInCookie(account, head));
    }

    /// Returns the anonymous visitor that the browser's cookie identifies. On the portal, a visitor can only reach
    /// their own sessions.
    public Optional<Principal> visitor(RequestHead head) {
        return visitors.read(head).map(signedIn -> RequestAuthenticator.visitor(signedIn.user()));
    }

    /// Returns the cookie for a new anonymous visitor.
    public Header newVisitorCookie(RequestHead head) {
        return visitors.issue(head);
    }

    /// Renews the cookie that signs the user in to a session on this origin, if the cookie has passed half of its
    /// lifetime. The cookies of frames and visitors are never renewed.
    public Optional<Header> renewCookie(RequestHead head, Origin origin) {
        return origin.isOnPortalsHost()
                ? renewCookie(head)
                : identities.renewableOriginCookie(head, origin).flatMap(it -> origins.renew(it, head));
    }

    /// Returns a renewed portal cookie if the request's cookie has passed half of its lifetime.
    public Optional<Header> renewCookie(RequestHead head) {
        return identities
                .verifyPortalCookie(head)
                .flatMap(it -> portal.renew(it.signedIn(), it.account(), head.scheme()));
    }

    /// Returns the user whose sign-in `signOut` would end. An editor can use a sign-in after the portal cookie
    /// has expired.
    public Optional<Owner> userToSignOut(RequestHead head) {
        return identities.lastSignIn(head).map(SignedIn::user);
    }

    /// Ends the request's sign-in on the portal and on the web origins of all sessions and services. The sign-out
    /// takes effect on this node immediately, and on other nodes after replication.
    public void signOut(RequestHead head) throws IOException {
        identities.lastSignIn(head).map(SignedIn::login).ifPresent(revocations::revoke);
    }

    /// Ends all sign-ins of the user. If the user made this request, the request's own sign-in stays valid.
    public void signOutEverywhere(UserId user, RequestHead head) throws IOException {
        revocations.revokeAll(
                user,
                identities
                        .verifyPortalCookie(head)
                        .map(VerifiedSignIn::signedIn)
                        .filter(it -> it.user().equals(user))
                        .map(SignedIn::login));
    }

    /// Returns the headers that clear the browser's cookies after a sign-out.
    public List<Header> clearCookies(RequestHead head) {
        boolean hasProviderCookie = !(AuthCookies.find(head, AuthCookies.PROVIDER) instanceof AuthCookies.Found.None);
        return (hasProviderCookie ? Stream.of(AuthCookies.PORTAL, AuthCookies.PROVIDER) : Stream.of(AuthCookies.PORTAL))
                .map(name -> AuthCookies.clear(head.scheme(), name))
                .toList();
    }

    /// Issues a single-use handover code for the signed-in user. The caller must already have verified that the
    /// user owns the session.
    /// @throws IOException if the session's node does not respond
    public Optional<String> issueHandoverCode(
            HandOverCodes codeStore, RequestHead head, SessionId session, String challenge)
            throws IOException, InterruptedException {
        return issueHandoverCode(
                codeStore, identities.verifyPortalCookie(head).map(VerifiedSignIn::signedIn), session, challenge);
    }

    /// Issues a single-use handover code for an anonymous visitor.
    public Optional<String> issueVisitorHandoverCode(
            HandOverCodes codeStore, RequestHead head, SessionId session, String challenge)
            throws IOException, InterruptedException {
        return issueHandoverCode(codeStore, visitors.read(head), session, challenge);
    }

    private Optional<String> issueHandoverCode(
            HandOverCodes codeStore, Optional<SignedIn> who, SessionId session, String challenge)
            throws IOException, InterruptedException {
        return who.isEmpty() ? Optional.empty() : handOver.issueCode(codeStore, who.get(), session, challenge);
    }
}
