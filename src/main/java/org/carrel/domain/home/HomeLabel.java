package org.carrel.domain.home;

import static org.carrel.domain.Require.require;

import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import org.carrel.domain.machine.NodeName;
import org.carrel.domain.user.AccountId;

/// The metadata of one copy of a home directory. The label is stored on the same disk as the files, but the user cannot
/// change it. Replications, moves and backups include the label.
/// @param account the owner's account. COMPAT(c597d6f5): Empty for an unlabeled copy from an earlier Carrel version
/// @param lineage the history of the home directory. Empty if the copy is unlabeled or never was the user's home. For
///     example, an app that keeps no files still leaves a directory on each node where it runs
/// @param transfer the transfer that wrote this copy, if the copy is a replica
public record HomeLabel(Optional<AccountId> account, Optional<Lineage> lineage, Optional<Transfer> transfer) {
    public static final HomeLabel NONE = new HomeLabel(Optional.empty(), Optional.empty(), Optional.empty());
    public static final int MAX_CHARACTERS = 4000;
    public static final int FINGERPRINT_CHARACTERS = 32;
    private static final int MAX_MISSING_CHARACTERS = 500;

    /// The transfer of a home directory to its replica. `at` and `verified` use the replica node's clock.
    /// @param at when the transfer started
    /// @param verified when the contents of all files were last compared with the home directory
    /// @param missing the files that could not be read; usually empty
    /// @param fingerprint the home's fingerprint just before the transfer, or an empty string if it is unknown. An
    ///     invalid value counts as unknown
    /// @param changesUntil the time on the sender's clock before which all changes were copied, even those that
    ///     kept a file's size and modification time
    public record Transfer(
            NodeName from,
            Instant at,
            Instant verified,
            String missing,
            String fingerprint,
            Optional<Instant> changesUntil) {
        public Transfer {
            missing = missing.substring(0, Math.min(missing.length(), MAX_MISSING_CHARACTERS))
                    .replaceAll("\\s+", " ");
            if (fingerprint.length() != FINGERPRINT_CHARACTERS
                    || !fingerprint.chars().allMatch(HexFormat::isHexDigit)) fingerprint = "";
        }

        public Transfer(NodeName from, Instant at, Instant verified, String missing, String fingerprint) {
            this(from, at, verified, missing, fingerprint, Optional.empty());
        }

        public Transfer(NodeName from, Instant at, Instant verified, String missing) {
            this(from, at, verified, missing, "");
        }

        /// Returns whether this transfer copied all files of a home that had the given fingerprint.
        public boolean hasCopied(String homeFingerprint) {
            return missing.isEmpty() && !fingerprint.isEmpty() && fingerprint.equals(homeFingerprint);
        }

        /// Describes a copy that a move has made. The sender's change times say nothing about its files, so the
        /// next transfer compares all contents.
        public static Transfer ofMove(NodeName from, Instant at) {
            return new Transfer(from, at, at, "").withChangesUntil(Instant.EPOCH);
        }

        public boolean isOfMove() {
            return equals(ofMove(from, at));
        }

        public Transfer withMissing(String files) {
            return new Transfer(from, at, verified, files, fingerprint, changesUntil);
        }

        public Transfer withChangesUntil(Instant time) {
            return new Transfer(from, at, verified, missing, fingerprint, Optional.of(time));
        }

        /// Describes a transfer that may have skipped changes since the given time, so it confirms no fingerprint.
        public Transfer withDoubtSince(Optional<Instant> time) {
            return new Transfer(from, at, verified, missing, "", time);
        }
    }

    public HomeLabel with(AccountId owner) {
        return new HomeLabel(Optional.of(owner), lineage, transfer);
    }

    public HomeLabel with(Lineage history) {
        return new HomeLabel(account, Optional.of(history), transfer);
    }

    public HomeLabel with(Transfer last) {
        return new HomeLabel(account, lineage, Optional.of(last));
    }

    public HomeLabel accountOnly() {
        return new HomeLabel(account, Optional.empty(), Optional.empty());
    }

    public HomeLabel withoutTransfer() {
        return new HomeLabel(account, lineage, Optional.empty());
    }

    /// Whether the copy is known to belong to somebody other than `owner`.
    public boolean isOfOtherAccountThan(Optional<AccountId> owner) {
        return account.isPresent() && !account.equals(owner);
    }

    /// Returns whether this copy is a later state of the same home. Returns false if either lineage is unknown.
    public boolean isNewerThan(HomeLabel other) {
        return lineage.isPresent()
                && other.lineage.filter(lineage.get()::isNewerThan).isPresent();
    }

    /// Returns whether each copy may have changes that the other lacks. Returns false if either lineage is unknown.
    public boolean divergesFrom(HomeLabel other) {
        return lineage.isPresent()
                && other.lineage.filter(lineage.get()::divergesFrom).isPresent();
    }

    /// See `Lineage.asFormerHome`.
    public boolean isOfFormerHome() {
        return lineage.filter(Lineage::isOfFormerHome).isPresent();
    }

    /// Returns whether this is a copy of the user's home, while the other directory has never been a home.
    public boolean outranks(HomeLabel other) {
        return lineage.isPresent() && !isOfFormerHome() && other.lineage.isEmpty();
    }

    /// Formats the label as one `key value` line for each field that is present.
    public String text() {
        return account.map(id -> "account " + id.value() + "\n").orElse("")
                + lineage.map(history -> "lineage " + history.text() + "\n").orElse("")
                + transfer.map(last -> "from " + last.from() + "\nat " + last.at() + "\nverified " + last.verified()
                                + "\nmissing " + last.missing() + "\n"
                                + (last.fingerprint().isEmpty() ? "" : "fingerprint " + last.fingerprint() + "\n")
                                + last.changesUntil()
                                        .map(until -> "changes-until " + until + "\n")
                                        .orElse(""))
                        .orElse("");
    }

    /// Parses a label. Unknown keys are ignored, so that later versions can add keys.
    /// @throws IllegalArgumentException if a known key has an invalid value
    public static HomeLabel parse(String text) {
        require(text.length() <= MAX_CHARACTERS, "the label of a home directory is too long");
        Map<String, String> fields = new HashMap<>();
        for (String line : text.split("\n")) {
            String[] parts = line.split(" ", 2);
            if (parts.length == 2) fields.put(parts[0], parts[1]);
        }
        return new HomeLabel(
                Optional.ofNullable(fields.get("account")).map(AccountId::new),
                Optional.ofNullable(fields.get("lineage")).map(Lineage::parse),
                Optional.ofNullable(fields.get("from"))
                        .map(from -> new Transfer(
                                new NodeName(from),
                                time(fields.getOrDefault("at", "")),
                                time(fields.getOrDefault("verified", "")),
                                fields.getOrDefault("missing", ""),
                                fields.getOrDefault("fingerprint", ""),
                                Optional.ofNullable(fields.get("changes-until")).map(HomeLabel::time))));
    }

    private static Instant time(String text) {
        try {
            return Instant.parse(text);
        } catch (DateTimeParseException invalid) {
            throw new IllegalArgumentException("the label of a home directory has an invalid time", invalid);
        }
    }
}
