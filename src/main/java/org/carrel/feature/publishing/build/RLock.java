package org.carrel.feature.publishing.build;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.carrel.feature.publishing.service.PublishRefusal;
import org.carrel.feature.publishing.build.RPackage.Needs;

/// The R packages that a bundle names, at most `PACKAGES_MOST`: those of its manifest, which clients make from the
/// lock file and the app's code; else those of `renv.lock`; else those of `packrat/packrat.lock`.
/// @param usual where those come from that it needs and doesn't name
record RLock(SortedMap<String, RPackage> packages, RPackage.Repositories usual) {
    static final int PACKAGES_MOST = 1000;

    private static final String RENV = "renv.lock";
    private static final String BIOCONDUCTOR_RELEASE = "BioconductorRelease";
    private static final String PACKRAT = "packrat/packrat.lock";
    private static final Set<String> ELSEWHERE = Set.of(
            "", "unknown", "local", "source", "cellar", "url", "git", "git2r", "xgit", "github", "gitlab", "bitbucket");
    private static final Pattern GITHUB =
            Pattern.compile("https?://[\\w.:/-]+/repos/[\\w.-]+/[\\w.-]+/tarball/[0-9a-f]{40}");

    /// A package as any of the three describes it.
    private record Entry(Map<String, String> fields, Optional<Needs> needs) {
        String get(String... names) {
            return Stream.of(names)
                    .map(name -> fields.getOrDefault(name, ""))
                    .filter(it -> !it.isEmpty())
                    .findFirst()
                    .orElse("");
        }
    }

    static RLock read(ClientManifest manifest, BundleFiles files, RRepositories repositories)
            throws IOException, PublishRefusal {
        if (!manifest.packages().isEmpty()) return ofManifest(manifest.packages(), repositories);
        Optional<byte[]> renv = files.bytes(RENV);
        if (renv.isPresent()) return ofRenv(ClientManifest.json(RENV, renv.get()), repositories);
        return ofPackrat(files.bytes(PACKRAT).map(BundleFiles::text).orElse(""), repositories);
    }

    private static RLock ofManifest(JsonNode packages, RRepositories repositories) throws PublishRefusal {
        List<Entry> entries = new ArrayList<>();
        Map<String, String> named = new LinkedHashMap<>();
        for (Map.Entry<String, JsonNode> one : packages.properties()) {
            Map<String, String> fields = fields(one.getValue().path("description"));
            // a description that was made of a lock file has little more than the version
            boolean isWhole =
                    Stream.of("Built", "License", "Depends", "Imports").anyMatch(fields::containsKey);
            fields.remove("Source");
            fields.putAll(fields(one.getValue()));
            fields.put("Package", one.getKey());
            Entry entry = new Entry(fields, isWhole ? Optional.of(Needs.of(fields)) : Optional.empty());
            if (RRepositories.isAddress(entry.get("Repository")))
                named.put(entry.get("Repository"), entry.get("Repository"));
            entries.add(entry);
        }
        return of(ClientManifest.NAME, entries, named, repositories);
    }

    private static RLock ofRenv(JsonNode lock, RRepositories repositories) throws PublishRefusal {
        Map<String, String> named = new LinkedHashMap<>();
        for (JsonNode one : lock.at("/R/Repositories"))
            named.put(ClientManifest.text(one.path("Name")), ClientManifest.text(one.path("URL")));
        List<Entry> entries = new ArrayList<>();
        for (JsonNode one : lock.path("Packages")) {
            Map<String, String> fields = fields(one);
            fields.put(BIOCONDUCTOR_RELEASE, ClientManifest.text(lock.at("/Bioconductor/Version")));
            // from 1.1 on renv writes the whole DESCRIPTION
            Optional<Needs> needs = fields.containsKey("License")
                    ? Optional.of(Needs.of(fields))
                    : Optional.ofNullable(fields.get("Requirements")).map(RLock::undivided);
            entries.add(new Entry(fields, needs));
        }
        // it names itself, and isn't needed to run anything
        entries.removeIf(entry -> entry.get("Package").equals("renv"));
        return of(RENV, entries, named, repositories);
    }

    private static RLock ofPackrat(String lock, RRepositories repositories) throws PublishRefusal {
        Map<String, String> named = new LinkedHashMap<>();
        List<Entry> entries = new ArrayList<>();
        for (Map<String, String> fields : Dcf.read(lock)) {
            for (String one : fields.getOrDefault("Repos", "").split(",")) {
                String[] parts = one.strip().split("=", 2);
                if (parts.length == 2) named.put(parts[0], parts[1]);
            }
            fields.put("Repository", fields.getOrDefault("Source", ""));
            if (!fields.getOrDefault("Package", "packrat").equals("packrat"))
                entries.add(new Entry(fields, Optional.of(undivided(fields.getOrDefault("Requires", "")))));
        }
        return of(PACKRAT, entries, named, repositories);
    }

    /// Where a lock doesn't say which of them a package is compiled with, it may be any.
    private static Needs undivided(String names) {
        return Needs.of(Map.of("LinkingTo", names));
    }

    /// Lists of texts become one text with commas.
    private static Map<String, String> fields(JsonNode object) {
        Map<String, String> fields = new HashMap<>();
        for (Map.Entry<String, JsonNode> field : object.properties()) {
            StringJoiner list = new StringJoiner(",");
            field.getValue().forEach(one -> list.add(ClientManifest.text(one)));
            if (field.getValue().isArray()) fields.put(field.getKey(), list.toString());
            if (field.getValue().isTextual()) fields.put(field.getKey(), ClientManifest.text(field.getValue()));
        }
        return fields;
    }

    /// @param named addresses of repositories
    private static RLock of(String file, List<Entry> entries, Map<String, String> named, RRepositories repositories)
            throws PublishRefusal {
        if (entries.size() > PACKAGES_MOST)
            throw new PublishRefusal(
                    413,
                    file + " lists more than " + PACKAGES_MOST
                            + " packages; remove the packages that the app does not need");
        SortedMap<String, RPackage> packages = new TreeMap<>();
        for (Entry entry : entries) {
            RPackage one = RPackage.described(entry.fields(), from(entry, named, repositories))
                    .orElseThrow(() -> new PublishRefusal(
                            400,
                            file + " has an invalid name or version for the package \"" + entry.get("Package")
                                    + "\"; regenerate the file"));
            if (!Needs.isPartOfR(one.name())) packages.put(one.name(), one.needing(entry.needs()));
        }
        return new RLock(packages, repositories.of(named.values()));
    }

    private static RPackage.From from(Entry entry, Map<String, String> named, RRepositories repositories) {
        String source = entry.get("Source").toLowerCase(Locale.ROOT);
        String host = entry.get("RemoteHost").isEmpty() ? "api.github.com" : entry.get("RemoteHost");
        String commit = "%s/repos/%s/%s/tarball/%s"
                .formatted(
                        host.contains("://") ? host : "https://" + host,
                        entry.get("RemoteUsername", "GithubUsername"),
                        entry.get("RemoteRepo", "GithubRepo"),
                        entry.get("RemoteSha", "GithubSHA1", "GithubSha1"));
        String inside = entry.get("RemoteSubdir", "GithubSubdir");
        if (source.equals("github") && GITHUB.matcher(commit).matches() && inside.matches("([\\w-][\\w.-]*/?){0,8}+"))
            return new RPackage.GitHub(commit, inside);
        String repository = named.getOrDefault(entry.get("Repository"), entry.get("Repository"));
        if (source.equals("bioconductor"))
            return repositories.withBioconductor(
                    RRepositories.isAddress(repository) ? List.of(repository) : named.values(),
                    entry.get(BIOCONDUCTOR_RELEASE, "git_branch"));
        if (RRepositories.isAddress(repository)) return repositories.of(List.of(repository));
        // a public repository may have a stranger's package of that name; the administrator's hasn't
        return ELSEWHERE.contains(source) && repositories.instead().isEmpty()
                ? new RPackage.Elsewhere(source)
                : repositories.of(named.values());
    }
}
