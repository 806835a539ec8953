package org.carrel.config.catalog;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.carrel.domain.app.AppId;
import org.carrel.domain.app.Published;
import org.carrel.domain.session.SessionKey;
import org.carrel.domain.text.Message;

/// The apps that a node runs itself, which are those that have the same engine as the node. The portal lists all apps,
/// but the agent uses this catalog, so that it never starts, installs or preloads any other app.
public final class NodeAppCatalog extends ForwardingAppCatalog {
    private final Optional<String> engine;

    /// @param engine the node's engine, if any
    public NodeAppCatalog(AppCatalog all, Optional<String> engine) {
        super(all);
        this.engine = engine;
    }

    @Override
    public List<Entry> entries() {
        return delegate.entries().stream().filter(this::runsHere).toList();
    }

    @Override
    public Optional<Entry> find(AppId id) {
        return delegate.find(id).map(this::withEngineProblem);
    }

    @Override
    public Optional<Entry> find(SessionKey key) {
        return delegate.find(key).map(this::withEngineProblem);
    }

    @Override
    public boolean awaitFiles(Published published, Duration wait) throws IOException, InterruptedException {
        return delegate.awaitFiles(published, wait);
    }

    private boolean runsHere(Entry entry) {
        return entry.app().engine().equals(engine);
    }

    /// Other apps can still be found, because their sessions may have started before the settings changed.
    private Entry withEngineProblem(Entry entry) {
        if (runsHere(entry)) return entry;
        String required = entry.app().engine().orElse("local");
        return new Entry(
                entry.app(),
                Optional.of(Message.plain("the app only runs on nodes with `node.engine: " + required + "`")));
    }
}
