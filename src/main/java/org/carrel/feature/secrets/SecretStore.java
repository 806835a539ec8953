package org.carrel.feature.secrets;

import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.UnaryOperator;
import org.carrel.auth.identity.Accounts;
import org.carrel.cluster.store.ReplicatedMap;
import org.carrel.cluster.store.WriteRefused;
import org.carrel.domain.app.App;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.SecretValue;
import org.carrel.domain.kind.AppKinds;
import org.carrel.domain.session.Session;
import org.carrel.domain.user.AccountId;
import org.carrel.domain.user.UserId;

/// Stores the users' secrets, and passes them to new sessions. Unlike files and apps, secrets are never transferred to
/// another account.
public final class SecretStore {
    /// Lists the names of a session's secrets, so that RStudio can leave them out of its saved state.
    private static final String NAMES_VARIABLE = "CARREL_SECRET_NAMES";

    private final ReplicatedMap<UserSecrets> records;
    private final Accounts accounts;
    private final AppKinds kinds;
    private final AtomicBoolean mayHaveOldValues = new AtomicBoolean();

    public SecretStore(ReplicatedMap<UserSecrets> records, Accounts accounts, AppKinds kinds) {
        this.records = records;
        this.accounts = accounts;
        this.kinds = kinds;
    }

    /// Returns the secrets for a new session. The result is empty if the app may not have them.
    public Map<String, SecretValue> of(Session session, App app) {
        UserSecrets secrets = session.account().map(this::of).orElse(UserSecrets.NONE);
        Map<String, SecretValue> values = secrets.variables().values();
        if (values.isEmpty() || !deliveryTo(app).happens(secrets.approves(app.id()))) return Map.of();
        Map<String, SecretValue> all = new HashMap<>(values);
        all.put(NAMES_VARIABLE, new SecretValue(String.join(":", values.keySet())));
        return all;
    }

    UserSecrets of(UserId user) {
        return of(accounts.idOf(user));
    }

    private UserSecrets of(AccountId account) {
        return records.get(account.value())
                .filter(_ -> !accounts.isRemoved(account))
                .orElse(UserSecrets.NONE);
    }

    SecretDelivery deliveryTo(App app) {
        return SecretDelivery.to(app, kinds);
    }

    /// @throws IllegalArgumentException with a message for the user, if the name is invalid or a limit is exceeded
    void set(UserId user, String name, SecretValue value) throws IOException {
        update(user, it -> it.with(name, Optional.of(value), records.now(), records.writer()));
    }

    void delete(UserId user, String name) throws IOException {
        enforce(user, it -> it.with(name, Optional.empty(), records.now(), records.writer()));
    }

    void approve(UserId user, AppId app) throws IOException {
        update(user, it -> it.approving(app, records.writer()));
    }

    void revoke(UserId user, AppId app) throws IOException {
        enforce(user, it -> it.revoking(app, records.writer()));
    }

    private void update(UserId user, UnaryOperator<UserSecrets> change) throws IOException {
        records.update(accounts.idOf(user).value(), known -> change.apply(known.orElse(UserSecrets.NONE)));
        records.awaitReplication();
    }

    private void enforce(UserId user, UnaryOperator<UserSecrets> change) throws IOException {
        records.enforce(accounts.idOf(user).value(), known -> change.apply(known.orElse(UserSecrets.NONE)));
        records.awaitReplication();
    }

    /// @param listener runs whenever [#purge] may have work, including the work that a restart has interrupted
    void onChange(Runnable listener) {
        records.subscribe((_, _) -> {
            mayHaveOldValues.set(true);
            listener.run();
        });
        accounts.onChange(() -> {
            if (!records.all().isEmpty()) listener.run();
        });
    }

    /// Erases replaced values, deleted values and the secrets of removed users from this node's disk.
    /// @return whether there was work. The caller then pauses and calls again, which limits the rate of rewrites
    boolean purge() {
        if (records.all().keySet().stream().anyMatch(this::isRemoved)) {
            records.forget((account, _) -> isRemoved(account));
            mayHaveOldValues.set(true);
        }
        if (!mayHaveOldValues.getAndSet(false)) return false;
        eraseRemovedValues();
        if (!records.compact()) mayHaveOldValues.set(true);
        return true;
    }

    private void eraseRemovedValues() {
        try {
            for (Map.Entry<String, UserSecrets> each : records.all().entrySet()) {
                UserSecrets secrets = each.getValue();
                UserSecrets erased = secrets.withoutRemovedValues();
                if (!erased.equals(secrets)) records.enforce(each.getKey(), _ -> erased);
            }
        } catch (WriteRefused _) {
            // This node is only an agent, and receives the change from a gateway.
        }
    }

    private boolean isRemoved(String account) {
        return accounts.isRemoved(new AccountId(account));
    }
}
