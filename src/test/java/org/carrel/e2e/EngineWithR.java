package org.carrel.e2e;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.carrel.support.Dockerd;

/// Runs a real Docker engine with an image that can run Shiny apps.
final class EngineWithR implements AutoCloseable {
    /// An image that contains no programs. R and its dependencies are mounted from the host.
    private static final String HOST_R_IMAGE = "borrowing:1";

    private static final String HOST_MOUNTS =
            "\"/usr:/usr:ro\", \"/etc/R:/etc/R:ro\", \"/etc/alternatives:/etc/alternatives:ro\"";

    /// Whether to build the real image with the script in `images`, which takes minutes.
    private static final boolean BUILD_REAL_IMAGE = Boolean.getBoolean("carrel.images");

    final Dockerd engine;

    private EngineWithR(Dockerd engine) {
        this.engine = engine;
    }

    static EngineWithR open() throws Exception {
        Dockerd engine = Dockerd.open();
        if (BUILD_REAL_IMAGE) engine.build("images/r-shiny/build", "r-shiny:1");
        else loadHostRImage(engine);
        return new EngineWithR(engine);
    }

    private static void loadHostRImage(Dockerd engine) throws Exception {
        Path links = engine.directory("links");
        for (String link : List.of("bin", "lib", "lib64"))
            Files.createSymbolicLink(links.resolve(link), Path.of("usr/" + link));
        engine.load(links, HOST_R_IMAGE, "ENV PATH=/usr/bin");
    }

    Path socket() {
        return engine.socket();
    }

    /// Returns the value for an app's container setting.
    String containerSettings() {
        return "{image: \"%s\", volumes: [%s]}"
                .formatted(BUILD_REAL_IMAGE ? "r-shiny:1" : HOST_R_IMAGE, BUILD_REAL_IMAGE ? "" : HOST_MOUNTS);
    }

    @Override
    public void close() throws Exception {
        engine.close();
    }
}
