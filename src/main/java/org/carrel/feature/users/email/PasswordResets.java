package org.carrel.feature.users.email;

import java.io.IOException;
import java.net.URI;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import org.carrel.auth.Account;
import org.carrel.auth.file.PasswordHash;
import org.carrel.auth.registry.UserService;
import org.carrel.base.mail.Mail;
import org.carrel.base.mail.MailQueue;
import org.carrel.base.mail.Mailer;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.MailAddress;
import org.carrel.domain.user.RegisteredUser;
import org.carrel.domain.user.UserId;

/// Sends and accepts the links that reset a forgotten password. A link is signed and is not stored. It is valid only
/// while the account has the same password and the same address, and may still get such links.
public final class PasswordResets {
    static final String PURPOSE = "password reset";

    private final AccountAddresses addresses;
    private final AccountMail mail;
    private final UserService users;
    private final ResetCheck otherGateways;
    /// A gateway adds the user before it asks the other gateways. Of two concurrent resets, at least one therefore
    /// sees the other.
    private final Set<UserId> inProgress = ConcurrentHashMap.newKeySet();

    record Link(RegisteredUser user, String stamp) {}

    public PasswordResets(AccountAddresses addresses, AccountMail mail, UserService users, ResetCheck otherGateways) {
        this.addresses = addresses;
        this.mail = mail;
        this.users = users;
        this.otherGateways = otherGateways;
    }

    public AccountAddresses addresses() {
        return addresses;
    }

    public boolean canSend() {
        return mail.queue().isPresent();
    }

    /// Sends a link, and waits for the mail server.
    /// @param link creates a link that is valid only while its stamp [is current][#isCurrent]
    /// @return false if the user has no address for links, or has just been sent a link
    public boolean sendForLecturer(UserId user, Function<String, URI> link) throws IOException {
        return send(user, mail.queue().orElseThrow(), (to, stamp) -> mail.resetByLecturer(user, to, link.apply(stamp)));
    }

    /// Queues a link for each account that the typed user name or address identifies.
    void queue(String typed, Consumer<UserId> onSent) {
        for (UserId user : addresses
                .candidatesFor(typed)
                .filter(it -> stampOf(it).isPresent())
                .toList())
            mail.queue()
                    .orElseThrow()
                    .submit(MailQueue.Priority.NORMAL, "topic=password-reset user=" + user, server -> {
                        if (send(user, server, (to, stamp) -> mail.reset(user, to, stamp))) onSent.accept(user);
                    });
    }

    private boolean send(UserId user, Mailer mailer, BiFunction<MailAddress, String, Mail> compose) throws IOException {
        AccountId account = addresses.registry().idOf(user);
        Optional<String> stamp = stampOf(user);
        Optional<MailAddress> to = addresses.forReset(user);
        if (stamp.isEmpty() || to.isEmpty() || addresses.store().hasRecentLink(account)) return false;
        mailer.send(compose.apply(to.get(), stamp.get()));
        addresses.store().recordLinkMailed(account);
        return true;
    }

    /// Returns the link if it is valid according to this gateway.
    Optional<Link> find(String code) {
        return mail.verify(PURPOSE, code)
                .map(text -> text.split(" ", 2))
                .flatMap(fields -> users.user(new UserId(fields[0])).map(user -> new Link(user, fields[1])))
                .filter(link -> isCurrent(link.user().user(), link.stamp()));
    }

    /// Sets the password, which ends the user's sign-ins.
    /// @return empty if the account has just changed, or if another gateway has not agreed
    Optional<Account> accept(Link link, String password) throws IOException, InterruptedException {
        UserId user = link.user().user();
        if (!inProgress.add(user)) return Optional.empty();
        try {
            PasswordHash hash = PasswordHash.of(password);
            boolean isSet = otherGateways.allows(user, link.stamp())
                    && isCurrent(user, link.stamp())
                    && users.setPasswordIfUnchanged(link.user(), hash);
            return isSet ? users.account(user) : Optional.empty();
        } finally {
            inProgress.remove(user);
        }
    }

    /// Answers the [ResetCheck] of another gateway.
    public boolean allowsElsewhere(UserId user, String stamp) {
        return !inProgress.contains(user) && isCurrent(user, stamp);
    }

    public boolean isCurrent(UserId user, String stamp) {
        return stampOf(user).equals(Optional.of(stamp));
    }

    private Optional<String> stampOf(UserId user) {
        AccountId account = addresses.registry().idOf(user);
        String state = account.value() + " " + addresses.stampOf(user) + " "
                + addresses.store().revisionOf(account);
        return addresses.forReset(user).map(address -> Account.stampOf(state + " " + address));
    }
}
