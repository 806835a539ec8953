package org.carrel.server;

import java.io.IOException;
import java.nio.file.Files;
import java.util.Optional;
import org.carrel.base.Closer;
import org.carrel.config.Settings;
import org.carrel.config.SettingsFixture;
import org.carrel.main.Features;

/// Opens a node's features without starting them. The node has no listener and contacts no server.
public final class OpenedNode {
    private OpenedNode() {}

    public static NodeContext open(SettingsFixture fixture, Closer closer) throws IOException {
        Settings settings = fixture.settings();
        Files.createFile(settings.signIn().usersFile());
        NodeContext node = new NodeContext(
                settings,
                fixture.configuration(),
                Features.ALL.kinds(false),
                closer.add(PrivilegedStartup.ofOneUid(settings)),
                Optional.empty(),
                Optional.empty(),
                closer);
        for (Feature feature : Features.ALL) feature.open(node);
        return node;
    }
}
