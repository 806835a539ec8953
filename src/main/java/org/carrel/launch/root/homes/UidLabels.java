package org.carrel.launch.root.homes;

import static org.carrel.domain.Require.require;

import java.io.IOException;
import java.nio.file.Files;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.carrel.domain.home.HomeLabel;
import org.carrel.domain.home.StoredCopy;
import org.carrel.domain.home.StoredCopy.Content;
import org.carrel.domain.home.StoredCopy.Kind;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.Owner;
import org.carrel.domain.user.UserId;
import org.carrel.launch.root.accounts.Uids;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps a uid from serving a later account with the same user name (docs/adr/0136). `Uids` knows only names,
/// so the label `.uid.<uid>.<user>` records the account. The label stays when the uid is retired.
///
/// One person's account ID can change. Carrel then relabels that person's home, but sets a removed user's
/// home aside. A uid therefore stays with the name for as long as the home or the replica does.
/// @param formerAccounts the former account of each reused name that the user registry has reported
public record UidLabels(
        Uids uids, HomesDirectory directory, LocalHomeFiles.Owners owners, Map<Owner, AccountId> formerAccounts) {
    private static final Logger log = LoggerFactory.getLogger(UidLabels.class);
    private static final String PREFIX = ".uid.";
    private static final int MAX_REUSED_NAMES = 100_000;

    public UidLabels(Uids uids, HomesDirectory directory, LocalHomeFiles.Owners owners) {
        this(uids, directory, owners, new ConcurrentHashMap<>());
    }

    /// COMPAT(0.17.0): Identifies the account of a uid from an earlier Carrel version, on a node that has no trace of
    /// that account. The disk is not accessed, because a session may start while the homes are unavailable.
    public void noteReusedName(UserId name, AccountId former) {
        require(formerAccounts.size() < MAX_REUSED_NAMES, "too many user names were reused; restart Carrel");
        formerAccounts.put(name, former);
    }

    /// Gives the user a new uid if the present one has served another account. Call this method before the
    /// account gets files or a process on this node.
    /// @throws IOException if this node still has the home or the replica of that other account
    public void claim(Owner user, Optional<AccountId> account) throws IOException {
        if (!(user instanceof UserId) || account.isEmpty()) return;
        if (holderOf(user).equals(account)) return;
        // Assign a missing uid first. Otherwise, one claim could label the uid while another claim retires it.
        owners.of(user);
        if (uids.current(user).isPresent() && hasOtherAccountsFiles(user, account))
            throw LocalHomeFiles.otherAccountsFiles(user);
        if (formerHolder(user, account).isPresent()) directory.labels().locked(user, () -> replace(user, account));
        else label(user, account.get());
    }

    boolean hasOtherAccountsFiles(Owner user, Optional<AccountId> account) throws IOException {
        return directory.labels().read(user.value()).isOfOtherAccountThan(account)
                || directory.labels().read(HomesDirectory.replicaName(user)).isOfOtherAccountThan(account);
    }

    /// COMPAT(0.17.0): Labels a uid from an earlier Carrel version, before the last trace of its account is deleted.
    public void remember(StoredCopy ofRemovedUser) throws IOException {
        Optional<AccountId> account = ofRemovedUser.label().account();
        if (account.isPresent() && isUnlabeled(ofRemovedUser.user())) label(ofRemovedUser.user(), account.get());
    }

    /// Works like `remember`, with the account of the user's directories that are set aside.
    public void rememberSetAside(Owner user) throws IOException {
        if (!isUnlabeled(user) || hasFiles(user)) return;
        Optional<AccountId> account = lastSetAside(user);
        if (account.isPresent()) label(user, account.get());
    }

    private boolean isUnlabeled(Owner user) throws IOException {
        return user instanceof UserId
                && uids.current(user).isPresent()
                && holderOf(user).isEmpty();
    }

    /// Returns the labeled uids of this user name, including the retired ones.
    static List<Integer> uidsOf(HomeLabels labels, Owner user) throws IOException {
        return labels.names().stream()
                .filter(name -> name.startsWith(PREFIX))
                .map(name -> name.substring(PREFIX.length()).split("\\.", 2))
                .filter(parts -> parts.length == 2 && parts[1].equals(user.value()) && parts[0].matches("[0-9]{1,9}"))
                .map(parts -> Integer.valueOf(parts[0]))
                .filter(Uids::isInCarrelRange)
                .toList();
    }

    private boolean replace(Owner user, Optional<AccountId> account) throws IOException {
        // Another thread or node may have replaced the uid in the meantime.
        Optional<AccountId> former = formerHolder(user, account);
        if (former.isPresent()) {
            // Without this label, the former account's files could not be handed over.
            int uid = owners.of(user).uid();
            directory.labels().write(name(uid, user), HomeLabel.NONE.with(former.get()));
            uids.retire(user);
            log.info("retired the uid of a removed account account={} user={} uid={}", former.get(), user, uid);
        }
        label(user, account.orElseThrow());
        return true;
    }

    /// Returns the other account that the user's uid has served, unless the uid owns the user's present files.
    private Optional<AccountId> formerHolder(Owner user, Optional<AccountId> account) throws IOException {
        if (uids.current(user).isEmpty() || hasFiles(user)) return Optional.empty();
        Optional<AccountId> holder = holderOf(user);
        if (holder.isEmpty()) holder = lastSetAside(user);
        return holder.or(() -> Optional.ofNullable(formerAccounts.get(user)))
                .filter(id -> !account.equals(Optional.of(id)));
    }

    private boolean hasFiles(Owner user) throws IOException {
        StoredCopy replica = directory.find(user, Kind.REPLICA);
        boolean mayHaveSnapshots = replica.label().account().isPresent()
                && Files.exists(directory.resolve(HomesDirectory.replicaName(user)));
        return mayHaveSnapshots
                || replica.content() != Content.MISSING
                || directory.find(user, Kind.HOME).content() != Content.MISSING;
    }

    /// COMPAT(0.17.0): Earlier Carrel versions did not label uids, but they labeled the directories that they set
    /// aside.
    private Optional<AccountId> lastSetAside(Owner user) throws IOException {
        List<StoredCopy> all = new AsideDirectories(directory, true).formerCopiesOf(user);
        return all.stream()
                .filter(it -> it.label().account().isPresent())
                .max(Comparator.comparing(StoredCopy::time))
                .flatMap(copy -> copy.label().account());
    }

    private Optional<AccountId> holderOf(Owner user) throws IOException {
        Optional<Integer> uid = uids.current(user);
        return uid.isEmpty()
                ? Optional.empty()
                : directory.labels().read(name(uid.get(), user)).account();
    }

    private void label(Owner user, AccountId account) throws IOException {
        int uid = owners.of(user).uid();
        if (!Uids.isInCarrelRange(uid)) return;
        try {
            directory.labels().write(name(uid, user), HomeLabel.NONE.with(account));
        } catch (IOException diskFull) {
            // The user needs a session to free disk space, and the next claim tries again.
            log.warn("could not label a uid user={} cause={}", user, diskFull.toString());
        }
    }

    private static String name(int uid, Owner user) {
        return PREFIX + uid + "." + user;
    }
}
