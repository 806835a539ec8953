package org.carrel.web.rest;

import java.io.IOException;
import java.util.List;
import org.carrel.api.DrainInfo;
import org.carrel.api.DrainItem;
import org.carrel.feature.homes.service.DrainService;

/// Reports one waiting user for a drain, and an evacuation that has nothing more to do.
public final class StubDrainService implements DrainService {
    public volatile List<DrainItem> left = List.of();

    /// Whether the node stops responding as soon as its evacuation has started.
    public volatile boolean dies;

    @Override
    public DrainInfo status() throws IOException {
        if (dies) throw new IOException("connection refused");
        return outlook();
    }

    DrainInfo outlook() {
        DrainItem ada = DrainItem.of("users", List.of("ada"), "automatic moves are off", "Evacuate the node.");
        return DrainInfo.ofDrain("n1", List.of(ada), List.of());
    }

    @Override
    public DrainInfo evacuate() {
        return new DrainInfo("n1", true, dies, left.isEmpty(), 0, 0, List.of(), left, List.of());
    }
}
