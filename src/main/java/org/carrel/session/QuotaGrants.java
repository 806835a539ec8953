package org.carrel.session;

import java.io.IOException;
import java.util.List;
import org.carrel.domain.quota.Grant;

/// The temporary quota increases of the whole cluster.
public interface QuotaGrants {
    /// Under the users' current names. Leaves out revoked grants and removed users, but may include expired grants.
    List<Grant> all();

    /// @throws IllegalStateException if this node may not add one; the message says why
    void add(Grant grant) throws IOException, InterruptedException;

    /// Takes effect even on a full disk.
    void revoke(Grant grant) throws IOException, InterruptedException;
}
