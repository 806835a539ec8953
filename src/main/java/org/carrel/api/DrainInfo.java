package org.carrel.api;

import java.util.List;
import org.carrel.base.json.RequiredFields;

/// Describes what draining a node means for its users, and how far the node's evacuation has come.
/// @param evacuating whether the node is sending its homes and replicas to other nodes
/// @param busy whether the evacuation is expected to make progress without an administrator
/// @param removable whether the evacuation is complete, so that the machine can be removed
/// @param homes the number of homes that the evacuation has yet to move
/// @param replicas the number of the node's replicas that have yet to be copied to another node
/// @param waiting the users who have to wait while the node is drained. Empty during an evacuation
/// @param left the obstacles to the evacuation. The list may be incomplete while `busy` is true
/// @param notes further sentences for the administrator
@RequiredFields
public record DrainInfo(
        String node,
        boolean evacuating,
        boolean busy,
        boolean removable,
        int homes,
        int replicas,
        List<DrainItem> waiting,
        List<DrainItem> left,
        List<String> notes) {
    /// Describes a node that is not being evacuated.
    public static DrainInfo ofDrain(String node, List<DrainItem> waiting, List<String> notes) {
        return new DrainInfo(node, false, false, false, 0, 0, waiting, List.of(), notes);
    }
}
