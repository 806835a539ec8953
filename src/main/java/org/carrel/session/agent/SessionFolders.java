package org.carrel.session.agent;

import java.io.IOException;
import org.carrel.domain.session.Session;
import org.carrel.launch.LaunchSpec;

/// Adds group folders and the names of other users to a session that runs under its owner's own uid.
@FunctionalInterface
public interface SessionFolders {
    SessionFolders NONE = (spec, _) -> spec;

    LaunchSpec addTo(LaunchSpec spec, Session session) throws IOException, InterruptedException;
}
