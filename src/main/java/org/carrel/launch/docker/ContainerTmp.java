package org.carrel.launch.docker;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import org.carrel.launch.ContainerSpec;
import org.carrel.launch.ContainerSpec.Mount;
import org.carrel.launch.SharedTmp;

/// Gives a container the session's `TMPDIR` as its `/tmp`. The engine would otherwise store these files in its own
/// data directory, where the disk guard cannot attribute them to the session (docs/adr/0140).
final class ContainerTmp {
    private ContainerTmp() {}

    /// Returns the container with the additional mount, unless the container names a path in `/tmp`.
    /// @param image the `Config` of the container's image
    /// @param temporary the session's temporary directory on the host
    static ContainerSpec mount(ContainerSpec container, JsonNode image, String temporary) {
        if (needsImagesTmp(container, image)) return container;
        List<Mount> mounts = new ArrayList<>(container.mounts());
        mounts.add(new Mount(temporary, "/tmp", false));
        return container.withMounts(mounts);
    }

    /// The mount would hide what the image has in `/tmp`. For a mount below `/tmp`, the engine would also create
    /// the mount point as root in the session's directory.
    private static boolean needsImagesTmp(ContainerSpec container, JsonNode image) {
        List<String> texts = new ArrayList<>(container.program().entrypoint());
        texts.addAll(container.program().command());
        texts.addAll(container.program().environment().values());
        texts.add(container.program().directory());
        for (Mount mount : container.mounts()) texts.add(mount.target());
        texts.add(image.path("WorkingDir").asText());
        for (JsonNode variable : image.path("Env")) texts.add(variable.asText());
        return texts.stream().anyMatch(SharedTmp::namesPathInTmp);
    }
}
