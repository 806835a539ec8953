package org.carrel.e2e.faults;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Everything that the cluster has acknowledged. Removed accounts and deleted apps stay in the model, so that every
/// later round checks that they have not come back.
final class Model {
    final List<Account> accounts = new ArrayList<>();
    final List<App> apps = new ArrayList<>();

    int round;
    /// The fault that is in effect.
    Fault fault = Fault.NONE;
    /// The current name of the app that keeps files.
    String notesApp = "notes";

    private int lastNumber;

    /// @param id the app's ID in the catalog
    record App(String guid, String id, Account owner, Right exists, Map<Account, Right> viewers) {
        App(String guid, String id, Account owner, Gateway publishedAt) {
            this(guid, id, owner, Right.grantedAt(publishedAt), new LinkedHashMap<>());
        }

        Right viewer(Account account) {
            return viewers.computeIfAbsent(account, _ -> new Right(false));
        }
    }

    int nextNumber() {
        return ++lastNumber;
    }

    List<Account> accountsAt(Gateway gateway) {
        return accounts.stream().filter(it -> it.exists.isGrantedAt(gateway)).toList();
    }

    List<String> names() {
        return accounts.stream().map(it -> it.name).distinct().toList();
    }

    List<Account> activeAccounts() {
        return accounts.stream().filter(Account::isActive).toList();
    }

    List<App> appsAt(Gateway gateway) {
        return apps.stream().filter(app -> app.exists().isGrantedAt(gateway)).toList();
    }

    /// A destroyed disk may take with it the files that had no replica yet, and those of removed users.
    void forgetUnreplicatedFiles() {
        for (Account account : accounts)
            account.files.keySet().retainAll(account.exists.isGranted() ? account.replicatedFiles : Set.of());
    }

    int fileCount() {
        return activeOrDisabled().stream().mapToInt(it -> it.files.size()).sum();
    }

    private List<Account> activeOrDisabled() {
        return accounts.stream().filter(it -> it.exists.isGranted()).toList();
    }

    /// Ends the round. From now on, all gateways see the same state.
    void settle() {
        for (Account account : accounts) {
            List.of(account.exists, account.enabled).forEach(Right::settle);
            for (String group : Account.GROUPS) account.member(group).settle();
            account.isRelocated = false;
            account.tokens.values().forEach(Right::settle);
            account.browsers.values().forEach(Right::settle);
            account.hasNewPassword = false;
            account.mayBeSignedOut = false;
        }
        for (App app : apps) {
            app.exists().settle();
            app.viewers().values().forEach(Right::settle);
        }
    }
}
