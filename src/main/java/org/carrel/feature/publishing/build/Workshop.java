package org.carrel.feature.publishing.build;

import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import org.carrel.domain.machine.Endpoint;
import org.carrel.domain.machine.ResourceLimits;
import org.carrel.feature.publishing.model.Digest;
import org.carrel.feature.publishing.model.PublishingRules;
import org.carrel.feature.publishing.model.Variables;
import org.carrel.domain.session.SessionId;
import org.carrel.domain.user.Visitor;
import org.carrel.launch.Errands;
import org.carrel.launch.Errands.Errand;
import org.carrel.launch.HiddenStart;
import org.carrel.launch.LaunchException;
import org.carrel.launch.LaunchSpec;
import org.carrel.launch.Launcher;
import org.carrel.feature.publishing.service.PublishRefusal;
import org.carrel.feature.publishing.service.BuildLog;
import org.carrel.feature.publishing.service.BuildSite;
import org.carrel.feature.publishing.service.ReleaseFiles;

/// The jobs of one build. Each runs as a system user that exists for it alone, in `job.sh`, and leaves nothing but the
/// archive of its result.
/// @param tools the versions it works with
record Workshop(
        Errands errands,
        Launcher launcher,
        ToolDirectory directory,
        Map<Tool, Dotted> tools,
        BuildSite site,
        PublishingRules rules,
        InstantSource time) {

    /// times `publishing.size`: what is fetched, unpacked, compiled and installed lies there at once
    private static final int DISK_FACTOR = 4;
    private static final int CPU_SHARE = 500;

    ReleaseFiles files() {
        return site.files();
    }

    BuildLog log() {
        return site.log();
    }

    /// @return the archive of what it has made
    /// @throws PublishRefusal when it passes a bound
    Digest run(BuildStep step) throws JobFailure, IOException, PublishRefusal, InterruptedException {
        Path outlet = files().outlet();
        try {
            Map<String, String> variables = variables(step, outlet);
            JobWatch watch = new JobWatch(step.what(), site, rules, time);
            try (Errand job = errands.begin((id, endpoint) -> spec(id, endpoint, step, variables))) {
                watch.follow(job);
            } catch (LaunchException failed) {
                throw new PublishRefusal(503, step.what() + " could not be started: " + failed.getMessage());
            }
            // only now, when nothing of it can write any more
            return files().keep(outlet);
        } finally {
            files().drop(outlet);
        }
    }

    private Map<String, String> variables(BuildStep step, Path outlet) throws IOException {
        StringJoiner trees = new StringJoiner(":");
        for (Digest archive : step.packages()) trees.add(files().tree(archive).toString());
        Map<String, String> variables = new HashMap<>(Errands.proxies(System.getenv()));
        variables.putAll(step.environment());
        variables.put("CARREL_TREES", trees.toString());
        variables.put("CARREL_OUTLET", outlet.toString());
        variables.put("CARREL_SCRIPTS", directory.scripts().toString());
        variables.put("CARREL_FILE_MOST", Long.toString(rules.sizeBytes() >> 10));
        variables.put("CARREL_DISK_MOST", Long.toString(DISK_FACTOR * rules.sizeBytes() >> 10));
        if (step.bundle().isPresent()) {
            variables.put("CARREL_FILES", files().tree(step.bundle().get()).toString());
            variables.put("CARREL_ONLY", step.only());
        }
        return variables;
    }

    private LaunchSpec spec(SessionId id, Endpoint endpoint, BuildStep step, Map<String, String> variables) {
        Path box = launcher.directory(id);
        Map<String, String> environment = new HashMap<>(directory.environment(tools, box.resolve("tmp/library")));
        environment.putAll(variables);
        List<String> words = new ArrayList<>(List.of(
                "sh",
                directory.scripts().resolve("job.sh").toString(),
                step.program(),
                directory.scripts().resolve(step.script()).toString()));
        words.addAll(step.words());
        LaunchSpec spec = new LaunchSpec(
                id,
                new Visitor(id.value()),
                words,
                environment,
                "",
                endpoint,
                Map.of(),
                new ResourceLimits(CPU_SHARE, 0, rules.buildMemoryBytes()));
        return HiddenStart.of(spec, step.isTrusted() ? Variables.withDefaults(site.secrets()) : Map.of(), box);
    }
}
