package org.carrel.feature.branches;

import java.util.function.UnaryOperator;
import org.carrel.cluster.store.ReplicatedMap;
import org.carrel.cluster.store.WriteRefused;
import org.carrel.domain.app.App;
import org.carrel.session.agent.source.BranchCommits;

/// The replicated records of the branches, by app.
record BranchStore(ReplicatedMap<BranchRecord> records) {
    BranchRecord get(App app) {
        return records.get(BranchCommits.key(app)).orElse(BranchRecord.NONE);
    }

    /// Changes the record even if the disk is full, so that one gateway cannot block the updates of the other nodes.
    void change(App app, UnaryOperator<BranchRecord> change) throws WriteRefused {
        records.enforce(BranchCommits.key(app), known -> change.apply(known.orElse(BranchRecord.NONE)));
        records.awaitReplication();
    }

    String writer() {
        return records.writer();
    }
}
