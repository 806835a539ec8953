package org.carrel.feature.homes.service;

import java.util.List;
import org.carrel.api.DrainItem;

/// The state of one part of an evacuation.
/// @param count the number of things that have yet to leave
/// @param isBusy whether some of them are expected to leave without an administrator
/// @param left the things that need attention. Empty groups are dropped
record EvacuationProgress(int count, boolean isBusy, List<DrainItem> left, List<String> notes) {
    static final EvacuationProgress DONE = new EvacuationProgress(0, false, List.of(), List.of());

    EvacuationProgress {
        left = left.stream().filter(item -> item.count() > 0).toList();
    }
}
