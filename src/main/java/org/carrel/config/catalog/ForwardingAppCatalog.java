package org.carrel.config.catalog;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.carrel.domain.app.App;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.Listing;
import org.carrel.domain.app.MachineApp;
import org.carrel.domain.quota.Allowance;
import org.carrel.domain.user.Owner;

/// The base class of catalogs that wrap another catalog to change or add apps. Queries about app settings go to the
/// wrapped catalog. Queries about sessions use the default methods of `AppCatalog`, which work on the subclass's
/// entries.
public abstract class ForwardingAppCatalog implements AppCatalog {
    protected final AppCatalog delegate;

    protected ForwardingAppCatalog(AppCatalog delegate) {
        this.delegate = delegate;
    }

    @Override
    public Set<AppId> ids() {
        return delegate.ids();
    }

    @Override
    public Optional<App> definition(AppId id) {
        return delegate.definition(id);
    }

    @Override
    public void onReload(Runnable listener) {
        delegate.onReload(listener);
    }

    @Override
    public List<MachineApp> machines() {
        return delegate.machines();
    }

    @Override
    public Allowance allowance(App app, Owner user) {
        return delegate.allowance(app, user);
    }

    @Override
    public Optional<String> quotaGroup(Owner user) {
        return delegate.quotaGroup(user);
    }

    @Override
    public Optional<Logo> logo(AppId id) {
        return delegate.logo(id);
    }

    @Override
    public Optional<Listing> listing(AppId id) {
        return delegate.listing(id);
    }

    @Override
    public Optional<Instant> runFailedAt(AppId id) {
        return delegate.runFailedAt(id);
    }

    @Override
    public Optional<String> updateError(AppId id) {
        return delegate.updateError(id);
    }

    @Override
    public boolean awaitEnvironment(App app, Duration wait) throws IOException, InterruptedException {
        return delegate.awaitEnvironment(app, wait);
    }
}
