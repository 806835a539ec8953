package org.carrel.peer.legacy;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.carrel.auth.Auth;
import org.carrel.auth.GroupInvitations.Serials;
import org.carrel.auth.Revocations;
import org.carrel.auth.TokenRecord;
import org.carrel.auth.Tokens;
import org.carrel.auth.UserSignOuts;
import org.carrel.auth.identity.Accounts;
import org.carrel.base.file.OwnerOnlyFile;
import org.carrel.base.json.Json;
import org.carrel.base.json.RequiredFields;
import org.carrel.cluster.store.Batch;
import org.carrel.cluster.store.ReplicatedMap;
import org.carrel.cluster.store.ReplicatedStore;
import org.carrel.domain.user.UserId;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Imports tokens and sign-outs from earlier Carrel versions, and exchanges them with older nodes. The old formats 1
/// and 2 use the files `auth/tokens` and `auth/revoked` and the call `/v1/proofs`.
///
/// Those formats store a sign-out from all browsers as an ended sign-in with a special ID. They store revoked
/// invitation links as a revoked token of the user `nobody`.
public final class LegacyCredentials implements LegacyState, LegacyCall<LegacyCursor, LegacyCredentials.Response> {
    public static final String PATH = "/v1/proofs";

    /// The longest lifetime that earlier versions allow for an invitation.
    private static final Duration MAX_INVITATION_LIFETIME = Duration.ofDays(60);

    static final Path TOKENS_FILE = Path.of("auth", "tokens");
    static final Path SIGN_OUTS_FILE = Path.of("auth", "revoked");

    private static final Logger log = LoggerFactory.getLogger(LegacyCredentials.class);
    /// A response with this many entries tells the caller to request more. One record is exported as at most two
    /// entries.
    private static final int FULL_RESPONSE = 1_000;
    private static final int MAX_RECORDS_PER_RESPONSE = FULL_RESPONSE / 2;
    private static final String CUTOFF = "*";
    /// Matches the legacy ID of a sign-out from all browsers. It captures the user, the epoch second, and the
    /// sign-in that stays valid.
    private static final Pattern USER_SIGN_OUT =
            Pattern.compile("all-([A-Za-z0-9_-]{21})-([0-9]{1,11})-((?:[A-Za-z0-9_-]{21})?)");
    /// Matches the legacy token digest that represents revoked invitation links. It captures the user group and the
    /// links' serial number.
    private static final Pattern INVITATIONS = Pattern.compile("invitations-([A-Za-z0-9_-]{17})-([0-9]{1,18})");

    private final ReplicatedStore store;
    private final Tokens tokens;
    private final Revocations revocations;
    private final Revocations.Records signOuts;
    private final ReplicatedMap<Serials> invitations;
    private final Accounts accounts;
    private final InstantSource clock;
    private long checkedAccountsVersion = -1;

    @RequiredFields
    public record Response(
            String nodeId,
            String run,
            long position,
            int facts,
            List<SignOut> signedOut,
            @Nullable Instant allBefore,
            List<Token> tokens) {}

    @RequiredFields
    public record SignOut(String login, long agoMillis) {}

    @RequiredFields
    public record Token(
            String digest,
            String user,
            List<String> scopes,
            Instant created,
            Instant expires,
            boolean revoked,
            @Nullable String key) {}

    private record TokensFile(List<Token> tokens, @Nullable List<Token> revoked) {}

    public LegacyCredentials(ReplicatedStore store, Auth auth, Accounts accounts, InstantSource clock) {
        this.store = store;
        this.tokens = auth.tokens();
        this.revocations = auth.revocations();
        this.signOuts = revocations.records();
        this.invitations = auth.groupInvitations().records();
        this.accounts = accounts;
        this.clock = clock;
        if (tokens.records().all().values().stream().anyMatch(it -> it.account().isEmpty())) watchAccounts();
    }

    @Override
    public List<Path> files() {
        return List.of(TOKENS_FILE, SIGN_OUTS_FILE);
    }

    @Override
    public void importFiles(Path stateDirectory) throws IOException {
        if (RetiredFiles.hasData(stateDirectory.resolve(TOKENS_FILE)))
            importTokens(stateDirectory.resolve(TOKENS_FILE));
        if (RetiredFiles.hasData(stateDirectory.resolve(SIGN_OUTS_FILE)))
            importSignOuts(stateDirectory.resolve(SIGN_OUTS_FILE));
    }

    private void importTokens(Path file) throws IOException {
        try {
            TokensFile content = Json.readResponse(OwnerOnlyFile.read(file), TokensFile.class);
            mergeTokens(Objects.requireNonNullElse(content.revoked(), List.of()), true);
            accounts.noteUsed(content.tokens().stream()
                    .map(Token::user)
                    .filter(UserId::isWellFormed)
                    .map(UserId::new)
                    .toList());
            mergeTokens(content.tokens(), false);
        } catch (IOException | RuntimeException damaged) {
            throw new IOException(
                    file
                            + " cannot be read; you can delete the file to continue, but deleting the file revokes all tokens",
                    damaged);
        }
    }

    /// Imports a file in which each line is `EPOCH_SECOND ID`.
    private void importSignOuts(Path file) throws IOException {
        String text = new String(OwnerOnlyFile.read(file), US_ASCII);
        Map<String, Instant> ended = new HashMap<>();
        for (String line : text.substring(0, text.lastIndexOf('\n') + 1).lines().toList()) {
            if (!line.matches("[0-9]{1,12} \\S+"))
                throw new IOException(
                        file
                                + " is damaged; delete it and the file named `key` in the same directory. All users will then have to sign in again");
            String[] fields = line.split(" ", 2);
            ended.put(fields[1], Instant.ofEpochSecond(Long.parseLong(fields[0])));
        }
        Optional.ofNullable(ended.remove(CUTOFF))
                .filter(Instant.EPOCH::isBefore)
                .ifPresent(revocations::refuseBefore);
        mergeSignOuts(ended);
    }

    private void mergeTokens(List<Token> received, boolean allRevoked) {
        Map<String, TokenRecord> records = new HashMap<>();
        for (Token token : received)
            try {
                Matcher links = INVITATIONS.matcher(token.digest());
                if (links.matches())
                    invitations.merge(Map.of(links.group(1), new Serials(0, Long.parseLong(links.group(2)))));
                else
                    records.put(
                            token.digest(),
                            new TokenRecord(
                                    new UserId(token.user()),
                                    Optional.empty(),
                                    token.scopes(),
                                    token.created(),
                                    token.expires(),
                                    Optional.ofNullable(token.key()),
                                    allRevoked || token.revoked()));
            } catch (IllegalArgumentException invalid) {
                log.warn(
                        "ignored an invalid token record written by an earlier version of Carrel cause=\"{}\"",
                        invalid.getMessage());
            }
        tokens.records().merge(records);
        if (!records.isEmpty()) watchAccounts();
    }

    private void mergeSignOuts(Map<String, Instant> ended) {
        Map<String, Instant> single = new HashMap<>();
        ended.forEach((id, at) -> {
            Matcher all = USER_SIGN_OUT.matcher(id);
            if (all.matches())
                mergeUserSignOut(all.group(1), Instant.ofEpochSecond(Long.parseLong(all.group(2))), all.group(3));
            else if (signOuts.signOuts().get(id).isEmpty()) single.put(id, at);
        });
        signOuts.signOuts().merge(single);
    }

    private void mergeUserSignOut(String user, Instant at, String spared) {
        UserSignOuts known = signOuts.userSignOuts().get(user).orElse(UserSignOuts.NONE);
        UserSignOuts next = known.plus(at, spared);
        // A sign-out that comes back from the other node must not be counted again.
        if (!next.seconds().equals(known.seconds())) signOuts.userSignOuts().merge(Map.of(user, next));
    }

    @Override
    public List<LegacyCall<?, ?>> calls() {
        return List.of(this);
    }

    @Override
    public String path() {
        return PATH;
    }

    @Override
    public boolean isNeededToServe() {
        return true;
    }

    @Override
    public Response handle(Caller caller, LegacyCursor request) throws InterruptedException {
        watchAccounts();
        Batch<ReplicatedStore.Key> batch = store.changedKeys(
                List.of(tokens.records(), signOuts.signOuts(), signOuts.userSignOuts(), signOuts.cutoff(), invitations),
                request.cursor(),
                MAX_RECORDS_PER_RESPONSE,
                request.timeout());
        List<SignOut> ended = new ArrayList<>();
        List<Token> changedTokens = new ArrayList<>();
        Instant cutoff = null;
        for (ReplicatedStore.Key change : batch.changes()) {
            String key = change.key();
            if (change.map() == tokens.records())
                tokens.records().get(key).ifPresent(it -> changedTokens.add(exported(key, it)));
            else if (change.map() == invitations)
                invitations.get(key).flatMap(it -> exported(key, it)).ifPresent(changedTokens::add);
            else if (change.map() == signOuts.cutoff())
                cutoff = signOuts.cutoff().get(key).orElse(null);
            else if (change.map() == signOuts.signOuts())
                signOuts.signOuts().get(key).ifPresent(at -> ended.add(exported(key, at)));
            else signOuts.userSignOuts().get(key).ifPresent(it -> ended.addAll(exported(key, it)));
        }
        int facts = batch.changes().size() == MAX_RECORDS_PER_RESPONSE
                ? FULL_RESPONSE
                : ended.size() + changedTokens.size();
        return new Response(
                caller.me().value(), batch.next().run(), batch.next().position(), facts, ended, cutoff, changedTokens);
    }

    /// Revokes the tokens of removed accounts, now and whenever accounts change. Older nodes identify a token's
    /// owner only by name, and store no account ID in their tokens. Without a revocation, a token could pass to a
    /// new user with the same name.
    private synchronized void watchAccounts() {
        if (checkedAccountsVersion < 0)
            accounts.onChange(() -> Thread.ofVirtual().start(this::revokeOrphanedTokens));
        revokeOrphanedTokens();
    }

    private synchronized void revokeOrphanedTokens() {
        long version = accounts.version();
        if (version == checkedAccountsVersion) return;
        checkedAccountsVersion = version;
        Map<String, TokenRecord> orphaned = new HashMap<>();
        tokens.records().all().forEach((digest, token) -> {
            if (!token.revoked() && isOrphaned(token)) orphaned.put(digest, token.revoke());
        });
        tokens.records().merge(orphaned);
    }

    private boolean isOrphaned(TokenRecord token) {
        return accounts.isRemoved(tokens.accountOf(token))
                || tokens.ownerOf(token)
                        .filter(name -> !name.equals(token.user()))
                        .isPresent();
    }

    private Token exported(String digest, TokenRecord token) {
        return new Token(
                digest,
                token.user().value(),
                token.scopes(),
                token.created(),
                token.expires(),
                token.revoked() || isOrphaned(token),
                token.key().orElse(null));
    }

    private static Optional<Token> exported(String group, Serials links) {
        if (links.revoked() == 0) return Optional.empty();
        Instant at = Instant.ofEpochMilli(links.revoked()).truncatedTo(ChronoUnit.SECONDS);
        return Optional.of(new Token(
                "invitations-" + group + "-" + "%013d".formatted(links.revoked()),
                "nobody",
                List.of(),
                at,
                at.plus(MAX_INVITATION_LIFETIME),
                true,
                null));
    }

    private List<SignOut> exported(String user, UserSignOuts all) {
        return all.seconds().entrySet().stream()
                .map(it -> exported(
                        "all-" + user + "-" + it.getValue() + "-" + it.getKey(), Instant.ofEpochSecond(it.getValue())))
                .toList();
    }

    private SignOut exported(String id, Instant at) {
        return new SignOut(id, Math.max(0, Duration.between(at, clock.instant()).toMillis()));
    }

    @Override
    public Optional<Poll<LegacyCursor, Response>> poll() {
        return Optional.of(new Poll<>() {
            private LegacyCursor next = LegacyCursor.START;

            @Override
            public LegacyCursor nextRequest() {
                return next;
            }

            @Override
            public boolean receive(Response response) {
                if (response.allBefore() != null) revocations.refuseBefore(response.allBefore());
                Map<String, Instant> ended = new HashMap<>();
                for (SignOut signOut : response.signedOut())
                    ended.put(signOut.login(), clock.instant().minusMillis(Math.max(0, signOut.agoMillis())));
                mergeSignOuts(ended);
                mergeTokens(response.tokens(), false);
                boolean hasMore = response.facts() >= FULL_RESPONSE;
                next = LegacyCursor.after(response.run(), response.position(), !hasMore);
                return hasMore;
            }
        });
    }
}
