package org.carrel.session;

import java.io.IOException;
import java.util.List;
import org.carrel.domain.quota.Grant;

/// The temporary quota increases of the whole cluster.
public interface QuotaGrants {
    /// Returns the grants, each with its user's current name. The list omits revoked grants and the grants of
    /// removed users. It may include expired grants.
    List<Grant> all();

    /// @throws IllegalStateException if this node may not add a grant; the message says why
    void add(Grant grant) throws IOException, InterruptedException;

    /// Revokes a grant. The change takes effect even if the disk is full.
    void revoke(Grant grant) throws IOException, InterruptedException;
}
