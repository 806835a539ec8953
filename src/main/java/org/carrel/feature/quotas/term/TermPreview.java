package org.carrel.feature.quotas.term;

import java.util.List;

/// Describes what `carrel end-term` would do.
/// @param unreachable the nodes that will delete their copies only when they return
public record TermPreview(List<TermMember> members, List<String> unreachable) {
    /// Returns whether the member may have files. An unreachable node may have created a home that this node does not
    /// know about.
    boolean mayHaveHome(TermMember member) {
        return member.node() != null || !unreachable.isEmpty();
    }
}
