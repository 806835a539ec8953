package org.carrel.feature.revisions;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.carrel.base.file.PrivateDirectory;
import org.carrel.base.json.Json;
import org.carrel.config.SettingsSplit;
import org.carrel.domain.Digest;
import org.carrel.feature.revisions.ContentStore.Part;

/// This machine's settings and apps, before they become a revision.
record Draft(SettingsSplit split, AppIndex apps) {
    /// @param warn receives at most two warnings for each app
    static Draft read(SettingsSplit split, Consumer<String> warn) throws IOException {
        Map<String, Digest> apps = new HashMap<>();
        for (Path directory : PrivateDirectory.list(split.appsDirectory())) {
            String name = String.valueOf(directory.getFileName());
            if (name.startsWith(".") || !Files.isDirectory(directory)) continue;
            List<AppArchive.LostAccess> lost = new ArrayList<>();
            apps.put(name, AppArchive.write(directory, OutputStream.nullOutputStream(), lost::add));
            lost.stream()
                    .filter(AppArchive.LostAccess::isWrite)
                    .findFirst()
                    .ifPresent(it -> warn.accept("sessions will not be able to write to " + it.path()
                            + ", because they use a read-only copy; keep the app's data outside the apps directory"));
            lost.stream()
                    .filter(it -> !it.isWrite())
                    .map(AppArchive.LostAccess::path)
                    .filter(path -> !path.endsWith("carrel.yaml"))
                    .findFirst()
                    .ifPresent(path -> warn.accept("sessions will not be able to read " + path
                            + "; if the app needs it, run: chmod -R o+rX " + path));
        }
        return new Draft(split, new AppIndex(apps));
    }

    Snapshot snapshot() {
        return new Snapshot(split.gateways(), apps);
    }

    /// @param stored apps that the node already has
    Content upload(RevisionClient client, AppIndex stored) throws IOException {
        for (var app : apps.apps().entrySet()) {
            if (stored.apps().containsValue(app.getValue())) continue;
            Path directory = split.appsDirectory().resolve(app.getKey());
            if (!client.upload(Part.SHARED, out -> AppArchive.write(directory, out, _ -> {}))
                    .equals(app.getValue()))
                throw new IOException(directory + " changed after it was checked; run the command again");
        }
        return new Content(
                client.upload(Part.SHARED, out -> out.write(split.agents().toBytes())),
                client.upload(Part.GATEWAYS, out -> out.write(split.gateways().toBytes())),
                client.upload(Part.SHARED, out -> out.write(Json.bytes(apps))));
    }
}
