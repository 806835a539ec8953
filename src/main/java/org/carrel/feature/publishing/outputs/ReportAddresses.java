package org.carrel.feature.publishing.outputs;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.carrel.auth.Signer;
import org.carrel.auth.identity.Accounts;
import org.carrel.cluster.store.RecordType;
import org.carrel.cluster.store.ReplicatedMap;
import org.carrel.domain.Require;
import org.carrel.domain.replication.Edited;
import org.carrel.domain.replication.Latest;
import org.carrel.domain.text.Message;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.MailAddress;
import org.carrel.domain.user.UserId;
import org.carrel.feature.publishing.service.PublishRefusal;

/// Finds the address for a user's emails about reports. Most accounts have no address, so users can enter one. They
/// must confirm it, so that nobody can subscribe a stranger. The address is never used for password links.
/// @param records keyed by account ID
/// @param listed returns the address from a class list, or an empty string
public record ReportAddresses(
        ReplicatedMap<Chosen> records,
        Accounts accounts,
        Function<AccountId, String> listed,
        Signer signer,
        InstantSource time) {
    private static final int MAX_RECORDS = 100_000;
    private static final Duration REQUEST_INTERVAL = Duration.ofMinutes(5);
    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(5);
    private static final Duration CODE_LIFETIME = Duration.ofDays(1);
    public static final RecordType<Chosen> TYPE =
            RecordType.of("report-addresses", Chosen.class, Chosen::merged, MAX_RECORDS);

    /// @param address the confirmed address, or an empty string
    /// @param requestedAt when the user last requested a confirmation email
    public record Chosen(Latest<String> address, Latest<Instant> requestedAt) implements Edited {
        static final Chosen NONE = new Chosen(Latest.initial(""), Latest.initial(Instant.EPOCH));

        Chosen merged(Chosen other) {
            return new Chosen(address.merged(other.address), requestedAt.merged(other.requestedAt));
        }

        @Override
        public Map<String, Latest<?>> editedFields() {
            return Map.of("email", address);
        }
    }

    public Optional<MailAddress> of(UserId user) {
        AccountId account = accounts.idOf(user);
        return Stream.of(confirmed(account), listed.apply(account), user.value())
                .filter(MailAddress::isWellFormed)
                .findFirst()
                .map(MailAddress::new);
    }

    String confirmed(AccountId account) {
        return records.get(account.value()).orElse(Chosen.NONE).address().value();
    }

    /// Returns the code with which this user can confirm the address.
    public String request(UserId user, MailAddress address) throws PublishRefusal, IOException {
        Instant now = time.instant();
        try {
            change(user, known -> {
                Require.require(
                        !now.isBefore(known.requestedAt().value().plus(REQUEST_INTERVAL)),
                        Message.of(
                                "report.too-soon",
                                "you can request only one confirmation email in five minutes; try again later"));
                return new Chosen(known.address(), known.requestedAt().set(now, records.writer()));
            });
        } catch (IllegalArgumentException tooSoon) {
            throw PublishRefusal.conflict(Message.from(tooSoon));
        }
        return signer.sign(purpose(user), now.plus(CODE_LIFETIME) + " " + address);
    }

    /// Backdates a request whose email could not be sent. A short wait remains, to protect the mail server.
    void allowRetry(UserId user) throws IOException {
        Instant backdated = time.instant().minus(REQUEST_INTERVAL).plus(RETRY_INTERVAL);
        change(user, known -> new Chosen(known.address(), known.requestedAt().set(backdated, records.writer())));
    }

    public void confirm(UserId user, String code) throws PublishRefusal, IOException {
        String address = signer.verify(purpose(user), code)
                .map(text -> text.split(" ", 2))
                .filter(fields -> time.instant().isBefore(Instant.parse(fields[0])))
                .map(fields -> fields[1])
                .orElseThrow(() -> PublishRefusal.badRequest(Message.of(
                        "report.link-expired",
                        "this link has expired or belongs to another user; enter your address again")));
        change(
                user,
                known -> new Chosen(
                        known.address().setAt(time.instant(), address, records.writer()), known.requestedAt()));
    }

    private void change(UserId user, UnaryOperator<Chosen> change) throws IOException {
        records.update(accounts.idOf(user).value(), known -> change.apply(known.orElse(Chosen.NONE)));
        records.awaitReplication();
    }

    private String purpose(UserId user) {
        return "address for reports " + accounts.idOf(user).value();
    }

    /// Erases the addresses of removed users from this node.
    public void eraseRemoved() {
        Predicate<String> isRemoved = key -> accounts.isRemoved(new AccountId(key));
        if (records.all().keySet().stream().noneMatch(isRemoved)) return;
        records.forget((key, _) -> isRemoved.test(key));
        records.compact();
    }
}
