package org.carrel.e2e.faults;

import java.util.Collection;
import java.util.List;
import java.util.Random;
import java.util.function.Predicate;

/// Chooses what an action is applied to.
record Picker(Model model, Random random) {
    /// The model has nothing that the action could be applied to.
    static final class NotApplicable extends Exception {}

    static void onlyIf(boolean condition) throws NotApplicable {
        if (!condition) throw new NotApplicable();
    }

    <T> T any(Collection<T> all) throws NotApplicable {
        return any(all, _ -> true);
    }

    <T> T any(Collection<T> all, Predicate<T> condition) throws NotApplicable {
        List<T> matching = all.stream().filter(condition).toList();
        onlyIf(!matching.isEmpty());
        return matching.get(random.nextInt(matching.size()));
    }

    boolean oneIn(int count) {
        return random.nextInt(count) == 0;
    }

    Account account(Gateway at) throws NotApplicable {
        return any(model.accountsAt(at));
    }

    Account disabledUser(Gateway at) throws NotApplicable {
        return any(model.accountsAt(at), it -> !it.enabled.isGrantedAt(at));
    }

    /// A user who can send requests to the gateway.
    Account user(Gateway at) throws NotApplicable {
        return user(at, _ -> true);
    }

    Account user(Gateway at, Predicate<Account> condition) throws NotApplicable {
        return any(model.accounts, it -> it.canWorkAt(at) && condition.test(it));
    }

    /// The scenario never tries a wrong password, because the nodes would then throttle all its sign-ins.
    Account userWithKnownPassword(Gateway at) throws NotApplicable {
        return any(model.accounts, it -> it.isActiveAt(at) && !it.hasNewPassword);
    }
}
