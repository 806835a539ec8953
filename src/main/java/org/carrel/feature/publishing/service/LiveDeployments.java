package org.carrel.feature.publishing.service;

import java.io.IOException;
import java.util.Map;
import org.carrel.cluster.store.RecordType;
import org.carrel.cluster.store.ReplicatedStore;
import org.carrel.domain.replication.Edited;
import org.carrel.domain.replication.Latest;
import org.carrel.feature.publishing.model.Deployment;

/// Lets the store report that two gateways made versions of an item live without knowing of each other. The
/// item's history decides which version is live, but does not show what a gateway had seen (ADR 135).
public final class LiveDeployments {
    private static final RecordType<Stored> TYPE =
            RecordType.of("live-deployments", Stored.class, Stored::merged, PublishedAppStore.MAX_RECORDS);

    /// @param deployment the ID of the deployment that last went live. The component name is a storage format
    public record Stored(Latest<String> deployment) implements Edited {
        static final Stored NONE = new Stored(Latest.initial(""));

        Stored merged(Stored other) {
            return new Stored(deployment.merged(other.deployment));
        }

        @Override
        public Map<String, Latest<?>> editedFields() {
            return Map.of("live version", deployment);
        }
    }

    private final PublishedAppStore store;
    private final PerAppRecords<Stored> records;

    public LiveDeployments(PublishedAppStore store, ReplicatedStore replicated) throws IOException {
        this.store = store;
        records = store.attach(replicated.map(TYPE));
    }

    /// Records the deployment, if it has made its version live.
    void recordIfLive(String guid, Deployment deployment) throws PublishRefusal {
        if (store.find(guid).filter(it -> it.history().isLive(deployment)).isEmpty()) return;
        records.enforce(guid, known -> {
            Latest<String> last = known.orElse(Stored.NONE).deployment();
            return new Stored(last.setAt(records.map().now(), deployment.id(), records.writer()));
        });
    }
}
