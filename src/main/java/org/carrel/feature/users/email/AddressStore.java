package org.carrel.feature.users.email;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.carrel.auth.registry.UserRegistry;
import org.carrel.cluster.store.RecordType;
import org.carrel.cluster.store.ReplicatedMap;
import org.carrel.cluster.store.ReplicatedStore;
import org.carrel.domain.replication.Dependent;
import org.carrel.domain.replication.Latest;
import org.carrel.domain.user.AccountId;

/// Stores the email address that each user has chosen, and what the user has approved with the password.
/// COMPAT(0.10.0): The approval has its own record type, because 0.10.0 changes the address without asking for the
/// password (ADR 123).
public final class AddressStore {
    /// Both types are keyed by account ID. This one has its name from 0.10.0, which used it only for reports.
    static final RecordType<Chosen> CHOSEN =
            RecordType.of("report-addresses", Chosen.class, Chosen::merged, UserRegistry.MAX_USERS);

    static final RecordType<Recovery> RECOVERY =
            RecordType.of("password-recovery", Recovery.class, Recovery::merged, UserRegistry.MAX_USERS);

    /// The minimum time between two emails of the same kind for one account.
    static final Duration MAIL_INTERVAL = Duration.ofMinutes(5);

    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(5);

    private final ReplicatedMap<Chosen> chosen;
    private final ReplicatedMap<Recovery> recovery;

    /// @param address the confirmed address, or an empty string
    /// @param requestedAt when the user last requested a confirmation email
    record Chosen(Latest<String> address, Latest<Instant> requestedAt) implements Dependent {
        static final Chosen NONE = new Chosen(Latest.initial(""), Latest.initial(Instant.EPOCH));

        Chosen merged(Chosen other) {
            return new Chosen(address.merged(other.address), requestedAt.merged(other.requestedAt));
        }

        @Override
        public Map<String, Latest<?>> editedFields() {
            return Map.of("email", address);
        }
    }

    /// @param address an empty string if the user has removed the address
    /// @param accountStamp identifies the password that the user entered
    record Approval(String address, String accountStamp) {}

    /// @param linkMailedAt when a reset link was last sent
    record Recovery(Latest<Approval> approval, Latest<Instant> linkMailedAt) {
        static final Recovery NONE = new Recovery(Latest.initial(new Approval("", "")), Latest.initial(Instant.EPOCH));

        Recovery merged(Recovery other) {
            return new Recovery(approval.merged(other.approval), linkMailedAt.merged(other.linkMailedAt));
        }
    }

    public AddressStore(ReplicatedStore store) throws IOException {
        chosen = store.map(CHOSEN);
        recovery = store.map(RECOVERY);
    }

    public List<ReplicatedMap<?>> records() {
        return List.of(chosen, recovery);
    }

    /// Returns an empty string if the user has confirmed no address.
    public String addressOf(AccountId account) {
        return chosen(account).address().value();
    }

    Approval approvalOf(AccountId account) {
        return recovery(account).approval().value();
    }

    /// Returns a value that changes whenever the user approves or removes an address.
    String revisionOf(AccountId account) {
        return String.valueOf(recovery(account).approval().revision());
    }

    Stream<AccountId> accountsThatApproved(String address) {
        return recovery.all().entrySet().stream()
                .filter(it -> it.getValue().approval().value().address().equalsIgnoreCase(address))
                .map(it -> new AccountId(it.getKey()));
    }

    void set(AccountId account, String address) throws IOException {
        chosen.update(account.value(), _ -> withAddress(account, address));
        chosen.awaitReplication();
    }

    void approve(AccountId account, Approval approval) throws IOException {
        recovery.update(
                account.value(),
                _ -> withApproval(account, it -> it.setAt(recovery.now(), approval, recovery.writer())));
        set(account, approval.address());
        recovery.awaitReplication();
    }

    /// Works on a full disk, and wins over a concurrent approval.
    void remove(AccountId account, String accountStamp) throws IOException {
        Approval none = new Approval("", accountStamp);
        recovery.enforce(
                account.value(),
                _ -> withApproval(account, it -> it.revokeAt(recovery.now(), none, recovery.writer())));
        chosen.enforce(account.value(), _ -> withAddress(account, ""));
        records().forEach(ReplicatedMap::awaitReplication);
    }

    /// Counts a confirmation email, or returns false if the last one is too recent.
    synchronized boolean countConfirmation(AccountId account) throws IOException {
        if (isRecent(chosen(account).requestedAt())) return false;
        setRequestedAt(account, chosen.now());
        return true;
    }

    /// Backdates a confirmation that could not be sent. A short wait remains, to protect the mail server.
    void allowRetry(AccountId account) throws IOException {
        setRequestedAt(account, chosen.now().minus(MAIL_INTERVAL).plus(RETRY_INTERVAL));
    }

    boolean hasRecentLink(AccountId account) {
        return isRecent(recovery(account).linkMailedAt());
    }

    void recordLinkMailed(AccountId account) throws IOException {
        recovery.enforce(account.value(), _ -> {
            Recovery known = recovery(account);
            return new Recovery(known.approval(), known.linkMailedAt().set(recovery.now(), recovery.writer()));
        });
    }

    /// A time far in the future comes from a wrong clock, and must not block emails until then.
    private boolean isRecent(Latest<Instant> time) {
        return Duration.between(time.value(), chosen.now()).abs().compareTo(MAIL_INTERVAL) < 0;
    }

    private void setRequestedAt(AccountId account, Instant time) throws IOException {
        chosen.update(account.value(), _ -> {
            Chosen known = chosen(account);
            return new Chosen(known.address(), known.requestedAt().set(time, chosen.writer()));
        });
    }

    private Chosen withAddress(AccountId account, String address) {
        Chosen known = chosen(account);
        return new Chosen(known.address().setAt(chosen.now(), address, chosen.writer()), known.requestedAt());
    }

    private Recovery withApproval(AccountId account, UnaryOperator<Latest<Approval>> change) {
        Recovery known = recovery(account);
        return new Recovery(change.apply(known.approval()), known.linkMailedAt());
    }

    private Chosen chosen(AccountId account) {
        return chosen.get(account.value()).orElse(Chosen.NONE);
    }

    private Recovery recovery(AccountId account) {
        return recovery.get(account.value()).orElse(Recovery.NONE);
    }
}
