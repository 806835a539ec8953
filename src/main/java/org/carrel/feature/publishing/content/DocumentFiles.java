package org.carrel.feature.publishing.content;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.carrel.base.http.ServedTree;
import org.carrel.domain.Digest;
import org.carrel.feature.publishing.model.AppVersion;
import org.carrel.feature.publishing.model.Output;
import org.carrel.feature.publishing.model.PublishedApp;
import org.carrel.feature.publishing.model.Release;
import org.carrel.feature.publishing.outputs.OutputFiles;
import org.carrel.feature.publishing.service.ReleaseInstaller;

/// Tells the gateway's file server where the files of documents and pins are. The caller must check access.
public record DocumentFiles(ReleaseInstaller installer, OutputFiles outputs) implements ContentFiles {
    private static final Duration FETCH_TIMEOUT = Duration.ofSeconds(30);

    @Override
    public ServedTree current(PublishedApp app, AppVersion version) {
        return new ServedTree() {
            @Override
            public String item() {
                return app.guid();
            }

            @Override
            public String id() {
                return idOf(version, outputs.newest(app, version));
            }

            @Override
            public Local open() throws IOException, InterruptedException {
                return unpack(version, outputs.newestAvailable(app, version));
            }
        };
    }

    /// Returns the files of one run, without blocking.
    public ServedTree of(PublishedApp app, Output output) {
        return new ServedTree() {
            @Override
            public String item() {
                return app.guid();
            }

            @Override
            public String id() {
                return idOf(output.version(), output.files());
            }

            @Override
            public Local open() throws IOException, InterruptedException {
                return unpack(output.version(), output.files());
            }
        };
    }

    /// Two versions of a notebook can have the same archive, although only one of them hides its code.
    private static String idOf(AppVersion version, Digest files) {
        return version.requirements().rendersNotebook() ? files.value() + "-" + version.id() : files.value();
    }

    private ServedTree.Local unpack(AppVersion version, Digest files) throws IOException, InterruptedException {
        Path directory = installer
                .awaitTree(files, FETCH_TIMEOUT)
                .orElseThrow(() -> new IOException("the files are still being downloaded or unpacked"));
        outputs.removeHiddenCode(version, directory);
        Release built = version.release().orElseThrow();
        String startPage =
                files.equals(built.files()) ? built.runtime().getOrDefault("entry", "") : outputs.startPage(directory);
        return new ServedTree.Local(idOf(version, files), directory, startPage);
    }
}
