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
import org.carrel.feature.publishing.build.RPackage.Dependencies;
import org.carrel.feature.publishing.service.PublishRefusal;

/// The R packages that a bundle declares, at most `MAX_PACKAGES`.
///
/// The preferred source is the manifest, which publishing clients generate from the lock file and the app's code. The
/// fallbacks are `renv.lock` and then `packrat/packrat.lock`.
/// @param defaultRepositories the repositories for dependencies that the bundle does not declare
record RLock(SortedMap<String, RPackage> packages, RPackage.Repositories defaultRepositories) {
    static final int MAX_PACKAGES = 1000;

    private static final String RENV = "renv.lock";
    private static final String BIOCONDUCTOR_RELEASE = "BioconductorRelease";
    private static final String PACKRAT = "packrat/packrat.lock";
    private static final Set<String> NON_REPOSITORY_SOURCES = Set.of(
            "", "unknown", "local", "source", "cellar", "url", "git", "git2r", "xgit", "github", "gitlab", "bitbucket");
    private static final Pattern GITHUB =
            Pattern.compile("https?://[\\w.:/-]+/repos/[\\w.-]+/[\\w.-]+/tarball/[0-9a-f]{40}");

    /// A package entry from a manifest or a lock file.
    private record Entry(Map<String, String> fields, Optional<Dependencies> needs) {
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
        Map<String, String> repositoryUrls = new LinkedHashMap<>();
        for (Map.Entry<String, JsonNode> one : packages.properties()) {
            Map<String, String> fields = fields(one.getValue().path("description"));
            // A description that was generated from a lock file contains little more than the version.
            boolean isComplete =
                    Stream.of("Built", "License", "Depends", "Imports").anyMatch(fields::containsKey);
            fields.remove("Source");
            fields.putAll(fields(one.getValue()));
            fields.put("Package", one.getKey());
            Entry entry = new Entry(fields, isComplete ? Optional.of(Dependencies.of(fields)) : Optional.empty());
            if (RRepositories.isAddress(entry.get("Repository")))
                repositoryUrls.put(entry.get("Repository"), entry.get("Repository"));
            entries.add(entry);
        }
        return of(ClientManifest.NAME, entries, repositoryUrls, repositories);
    }

    private static RLock ofRenv(JsonNode lock, RRepositories repositories) throws PublishRefusal {
        Map<String, String> repositoryUrls = new LinkedHashMap<>();
        for (JsonNode one : lock.at("/R/Repositories"))
            repositoryUrls.put(ClientManifest.text(one.path("Name")), ClientManifest.text(one.path("URL")));
        List<Entry> entries = new ArrayList<>();
        for (JsonNode one : lock.path("Packages")) {
            Map<String, String> fields = fields(one);
            fields.put(BIOCONDUCTOR_RELEASE, ClientManifest.text(lock.at("/Bioconductor/Version")));
            // Since version 1.1, renv records the complete DESCRIPTION.
            Optional<Dependencies> needs = fields.containsKey("License")
                    ? Optional.of(Dependencies.of(fields))
                    : Optional.ofNullable(fields.get("Requirements")).map(RLock::allLinked);
            entries.add(new Entry(fields, needs));
        }
        // The lock file lists renv itself, which is not needed to run the app.
        entries.removeIf(entry -> entry.get("Package").equals("renv"));
        return of(RENV, entries, repositoryUrls, repositories);
    }

    private static RLock ofPackrat(String lock, RRepositories repositories) throws PublishRefusal {
        Map<String, String> repositoryUrls = new LinkedHashMap<>();
        List<Entry> entries = new ArrayList<>();
        for (Map<String, String> fields : DcfParser.read(lock)) {
            for (String one : fields.getOrDefault("Repos", "").split(",")) {
                String[] parts = one.strip().split("=", 2);
                if (parts.length == 2) repositoryUrls.put(parts[0], parts[1]);
            }
            fields.put("Repository", fields.getOrDefault("Source", ""));
            if (!fields.getOrDefault("Package", "packrat").equals("packrat"))
                entries.add(new Entry(fields, Optional.of(allLinked(fields.getOrDefault("Requires", "")))));
        }
        return of(PACKRAT, entries, repositoryUrls, repositories);
    }

    /// Treats all named dependencies as `LinkingTo`. Some lock files do not say which dependencies a package is
    /// compiled against.
    private static Dependencies allLinked(String names) {
        return Dependencies.of(Map.of("LinkingTo", names));
    }

    /// Returns an object's string fields. Arrays of strings are joined with commas.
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

    /// @param repositoryUrls the URLs of the repositories, by name
    private static RLock of(
            String file, List<Entry> entries, Map<String, String> repositoryUrls, RRepositories repositories)
            throws PublishRefusal {
        if (entries.size() > MAX_PACKAGES)
            throw new PublishRefusal(
                    413,
                    file + " lists more than " + MAX_PACKAGES
                            + " packages; remove the packages that the app does not need");
        SortedMap<String, RPackage> packages = new TreeMap<>();
        for (Entry entry : entries) {
            RPackage one = RPackage.fromDescription(entry.fields(), from(entry, repositoryUrls, repositories))
                    .orElseThrow(
                            () -> PublishRefusal.badRequest(file + " has an invalid name or version for the package \""
                                    + entry.get("Package") + "\"; regenerate the file"));
            if (!Dependencies.isPartOfR(one.name())) packages.put(one.name(), one.withDependencies(entry.needs()));
        }
        return new RLock(packages, repositories.of(repositoryUrls.values()));
    }

    private static RPackage.From from(Entry entry, Map<String, String> repositoryUrls, RRepositories repositories) {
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
        String repository = repositoryUrls.getOrDefault(entry.get("Repository"), entry.get("Repository"));
        if (source.equals("bioconductor"))
            return repositories.withBioconductor(
                    RRepositories.isAddress(repository) ? List.of(repository) : repositoryUrls.values(),
                    entry.get(BIOCONDUCTOR_RELEASE, "git_branch"));
        if (RRepositories.isAddress(repository)) return repositories.of(List.of(repository));
        // A public repository may have an unrelated package with the same name, so fall back only to the
        // administrator's repository.
        return NON_REPOSITORY_SOURCES.contains(source)
                        && repositories.override().isEmpty()
                ? new RPackage.Elsewhere(source)
                : repositories.of(repositoryUrls.values());
    }
}
