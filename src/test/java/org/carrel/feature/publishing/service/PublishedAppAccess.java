package org.carrel.feature.publishing.service;

import java.io.IOException;
import java.util.List;
import java.util.function.UnaryOperator;
import org.carrel.auth.identity.Accounts;
import org.carrel.cluster.store.ReplicatedStore;
import org.carrel.feature.publishing.model.AccountNames;
import org.carrel.feature.publishing.model.AppRecord;
import org.carrel.feature.publishing.model.PublishedApp;

/// Opens the package-private methods of a [PublishedAppStore] to the state simulator.
public record PublishedAppAccess(PublishedAppStore store) {
    public PublishedAppAccess(ReplicatedStore records, Accounts accounts) throws IOException {
        this(new PublishedAppStore(records.map(PublishedAppStore.TYPE), accounts));
    }

    public List<PublishedApp> all() {
        return store.all();
    }

    public AccountNames accounts() {
        return store.accounts();
    }

    public void create(AppRecord app) throws IOException {
        store.create(app);
    }

    public void change(String guid, UnaryOperator<AppRecord> change) throws IOException {
        store.change(guid, change);
    }
}
