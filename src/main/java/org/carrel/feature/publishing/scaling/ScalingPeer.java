package org.carrel.feature.publishing.scaling;

import java.io.IOException;
import java.util.Map;
import java.util.Set;
import org.carrel.base.json.RequiredFields;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.text.Message;
import org.jspecify.annotations.Nullable;

/// What gateways ask each other in order to scale APIs.
public interface ScalingPeer {
    /// Why an API has fewer processes than it should have.
    /// COMPAT(0.10.0): Older nodes omit `problemMessage`.
    /// @param message for the API's owners only
    /// @param refusesCalls whether it is pointless for callers to wait
    @RequiredFields
    record StartProblem(
            String message, boolean refusesCalls, @Nullable Message problemMessage) {}

    /// @param retiring the processes that must get no more calls
    /// @param problems by GUID
    @RequiredFields
    record Instructions(Set<SessionId> retiring, Map<String, StartProblem> problems) {}

    /// @param calls the calls that are in flight or waiting, for each GUID that had a call since the previous report
    /// @param retiring the processes to which this gateway sends no more calls
    /// @param busy those of them that may still have calls from this gateway
    @RequiredFields
    record LoadReport(Map<String, Integer> calls, Set<SessionId> retiring, Set<SessionId> busy) {
        static final LoadReport EMPTY = new LoadReport(Map.of(), Set.of(), Set.of());
    }

    /// Asks this gateway to scale the APIs now.
    /// @return false if the gateway cannot do so
    boolean coordinate() throws IOException, InterruptedException;

    /// Applies the coordinator's instructions, and then reports this gateway's load.
    LoadReport exchange(Instructions instructions) throws IOException, InterruptedException;
}
