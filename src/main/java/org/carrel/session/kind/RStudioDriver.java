package org.carrel.session.kind;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.carrel.domain.app.App;
import org.carrel.domain.app.Attachment;
import org.carrel.domain.kind.KindId;
import org.carrel.domain.kind.KindTrait;
import org.carrel.domain.kind.ProxyRules;
import org.carrel.domain.kind.ProxyRules.Host;
import org.carrel.domain.kind.ProxyRules.Polls;
import org.carrel.domain.kind.ProxyRules.Prefix;
import org.carrel.domain.machine.Endpoint;
import org.carrel.domain.session.SignOn;
import org.carrel.domain.user.AccountRule;
import org.carrel.domain.user.Owner;
import org.carrel.base.http.Header;
import org.carrel.launch.Launcher.Signal;

/// RStudio Server, the open one, in two ways. *Attached*: the machine's own `rserver` runs already, as root, and gives
/// every account a session. *Launched*: each session is an `rserver` of its own, which runs as this program's user.
///
/// In both the user never signs in again: requests carry RStudio's own signed cookie (`SecureCookie`) from the gateway
/// to `rserver`, and the browser never holds it. The cookie against forged requests goes with it from the first page
/// on, because only RStudio's sign-in page would make it, and it must not change while the page is open.
///
/// Facts (rstudio 2025.07, `server/ServerMain.cpp`, `core/http/Request.cpp`, `session/SessionMain.cpp`): pages poll
/// `/events/get_events` for 50 s each and send `X-RStudio-Refresh-Auth-Creds: 0` with what a timer asks; `rsession`
/// suspends itself at USR1 when it can, at USR2 and TERM in any case; `rserver` ends at TERM and hands that on.
public final class RStudioDriver implements KindDriver {
    public static final KindId ID = new KindId("rstudio");

    private static final String PROGRAM = "rserver";
    private static final Path USUAL = Path.of("/usr/lib/rstudio-server/bin/rserver");

    /// the signed one, and those that go with it
    private static final List<String> COOKIES =
            List.of("user-id", "user-list-id", "persist-auth", "rs-csrf-token", "csrf-token");

    private static final ProxyRules RULES = new ProxyRules(
            Prefix.STRIP,
            Host.PUBLIC,
            Optional.empty(),
            withheld(),
            Optional.of(new Polls(
                    Set.of("/events/get_events", "/distributed_events", "/rpc/set_currently_editing"),
                    "X-RStudio-Refresh-Auth-Creds",
                    "0")),
            Optional.of("X-RStudio-Root-Path"),
            Optional.of("/auth-sign-out"));

    /// The first page: with a proof that its `rserver` accepts it is 200, else it leads to the sign-in page.
    private static final Probe FIRST_PAGE = new Probe.Get("/", 200, 200);

    private static final Duration COOKIE_LIFE = Duration.ofMinutes(60);
    private static final Duration COOKIE_FRESH = Duration.ofMinutes(30);
    private static final String NEXT = "; run `systemctl start rstudio-server`, or correct the app's `rserver` setting";
    /// accounts, in a trial
    private static final int TRIED_MOST = 20;

    private final InstalledPrograms installedPrograms;
    private final CookieKeys keys;
    private final boolean apart;

    /// @param apart every user's sessions have a uid of their own, which is no account of the machine
    public RStudioDriver(CookieKeys keys, boolean apart) {
        this(InstalledPrograms.ofThisMachine(), keys, apart);
    }

    RStudioDriver(InstalledPrograms installedPrograms, CookieKeys keys, boolean apart) {
        this.installedPrograms = installedPrograms;
        this.keys = keys;
        this.apart = apart;
    }

    private static Set<String> withheld() {
        Set<String> names = new java.util.HashSet<>(COOKIES);
        for (String name : COOKIES) names.add(name + "-legacy");
        return names;
    }

    @Override
    public KindId id() {
        return ID;
    }

    @Override
    public Set<KindTrait> traits() {
        return Set.of(KindTrait.NEEDS_ACCOUNT, KindTrait.ATTACHES, KindTrait.KEEPS_FILES);
    }

    @Override
    public ProxyRules rules() {
        return RULES;
    }

    @Override
    public Optional<String> comesBack() {
        return Optional.of("RStudio will restore your R objects the next time you start it");
    }

    @Override
    public Listening listening(App app) {
        return app.attachment().isPresent() || OwnRserver.hasSockets(rserver(app)) ? Listening.SOCKET : Listening.PORT;
    }

    @Override
    public Plan plan(App app, Site site) {
        if (app.attachment().isPresent()) return new Plan(List.of(), Map.of(), "", Map.of(), List.of(), FIRST_PAGE);
        return OwnRserver.plan(app, site, rserver(app), FIRST_PAGE);
    }

    private List<String> rserver(App app) {
        return app.command().isEmpty() ? List.of(program().map(Path::toString).orElse(PROGRAM)) : app.command();
    }

    @Override
    public Optional<SignOn> signOn(App app, Owner user) {
        if (app.attachment().isEmpty()) return Optional.of(new SignOn(OwnRserver.account(), Optional.empty()));
        Attachment attachment = app.attachment().get();
        String account = attachment
                .accountOf(user)
                .orElseThrow(() -> new IllegalArgumentException(
                        user + " has no system account for this RStudio Server; an administrator"
                                + " can assign an account in the app's `accounts` setting"));
        return Optional.of(new SignOn(account, Optional.of(attachment.key())));
    }

    @Override
    public Optional<Proof> proof(Served served, Instant now) throws IOException {
        if (served.signOn().isEmpty()) return Optional.empty();
        SignOn signOn = served.signOn().get();
        byte[] key = signOn.key().isPresent()
                ? keys.key(signOn.key().get())
                : served.secret().value().getBytes(StandardCharsets.US_ASCII);
        String user = SecureCookie.of(key, signOn.account(), now.plus(COOKIE_LIFE));
        String cookies = "user-id=" + user + "; persist-auth=0; rs-csrf-token=" + csrf(served.secret());
        return Optional.of(new Proof(List.of(new Header("Cookie", cookies)), COOKIE_FRESH));
    }

    /// The same for the whole session, and nothing that leads back to its secret.
    private static String csrf(Secret secret) {
        return UUID.nameUUIDFromBytes(("csrf of " + secret.value()).getBytes(StandardCharsets.US_ASCII))
                .toString();
    }

    @Override
    public Optional<String> obstacle(App app) {
        if (app.service().isPresent())
            return Optional.of("RStudio cannot run as a service, because each user needs a separate session");
        return app.attachment().isPresent() ? obstacle(app.attachment().get()) : launchObstacle(app);
    }

    private Optional<String> obstacle(Attachment attachment) {
        return keys.obstacle(attachment.key()).or(() -> silence(attachment.server()));
    }

    private static Optional<String> silence(Endpoint server) {
        try {
            SignOnTrial.answers(server);
            return Optional.empty();
        } catch (SignOnTrial.SilentException said) {
            return Optional.of(said.getMessage() + NEXT);
        } catch (IOException e) {
            String where = server instanceof Endpoint.Unix(var path) ? path : "its port";
            return Optional.of("RStudio Server doesn't answer at " + where + " (" + e.getMessage() + ")" + NEXT);
        }
    }

    /// Tries the accounts that the settings name. Where they name none any will do: the key is proven by every name.
    @Override
    public Optional<String> trial(App app) {
        if (app.attachment().isEmpty()) return Optional.empty();
        Attachment attachment = app.attachment().get();
        List<String> accounts = attachment.accounts().accounts().values().stream()
                .filter(account -> !account.equals(AccountRule.EVERYBODY))
                .distinct()
                .sorted()
                .limit(TRIED_MOST)
                .toList();
        boolean named = !accounts.isEmpty();
        for (String account : named ? accounts : List.of(OwnRserver.account()))
            try {
                Served served = new Served(
                        attachment.server(),
                        new Secret("0".repeat(32)),
                        Optional.of(new SignOn(account, Optional.of(attachment.key()))));
                List<Header> inject = proof(served, Instant.now()).orElseThrow().inject();
                Optional<String> refusal = named
                        ? SignOnTrial.refusal(attachment.server(), inject, account)
                        : SignOnTrial.refusalOfKey(attachment.server(), inject);
                if (refusal.isPresent()) return refusal;
            } catch (IOException e) {
                return Optional.of("could not run the sign-in test for RStudio Server: " + e.getMessage());
            }
        return Optional.empty();
    }

    @Override
    public Optional<String> refusal(Served served, List<Header> inject) throws IOException {
        return served.signOn().isEmpty()
                ? Optional.empty()
                : SignOnTrial.refusal(
                        served.endpoint(), inject, served.signOn().get().account());
    }

    private Optional<String> launchObstacle(App app) {
        if (apart)
            return Optional.of("Carrel cannot start a separate RStudio Server for each session. RStudio"
                    + " Server requires a system account, and sessions on this node do not have"
                    + " one. To use the RStudio Server service that runs on this machine"
                    + " instead, set rserver, secure-cookie-key and accounts for the app");
        String named = app.command().isEmpty() ? "" : app.command().getFirst();
        boolean there = named.isEmpty() ? program().isPresent() : Files.isExecutable(Path.of(named));
        return there
                ? Optional.empty()
                : Optional.of("the program " + (named.isEmpty() ? PROGRAM : named)
                        + " was not found; install RStudio Server, or set `command` to the path of rserver");
    }

    private Optional<Path> program() {
        return Files.isExecutable(USUAL) ? Optional.of(USUAL) : installedPrograms.find(PROGRAM);
    }

    /// Of one that is attached its launcher knows.
    @Override
    public boolean isWorking(Served served) throws IOException {
        return !isAttached(served) && OwnRserver.isWorking(served);
    }

    @Override
    public boolean isSaving(Served served) throws IOException {
        return !isAttached(served) && OwnRserver.isSaving(served);
    }

    private static boolean isAttached(Served served) {
        return served.signOn().flatMap(SignOn::key).isPresent();
    }

    /// Suspended, never killed, as long as it heeds: R's memory is on disk then, and comes back with the next sign-in.
    @Override
    public List<StopStep> stopSteps(Served served) {
        if (!isAttached(served)) return List.of(new StopStep.Send(Signal.TERM, Duration.ofSeconds(25)));
        return List.of(
                new StopStep.Send(Signal.USR1, Duration.ofSeconds(15)),
                new StopStep.Send(Signal.USR2, Duration.ofSeconds(30)));
    }
}
