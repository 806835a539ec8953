package org.carrel.support;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.carrel.domain.app.AppId;
import org.carrel.feature.publishing.api.BuiltPackages;
import org.carrel.feature.publishing.api.Language;
import org.carrel.feature.publishing.api.PackageBuilder;

/// A builder whose builds run until the test ends them. Their IDs are `b1`, `b2` and so on.
public final class FakePackageBuilder implements PackageBuilder {
    public volatile Set<Result> retained = Set.of();
    public volatile Optional<String> problem = Optional.empty();
    private final Map<String, Result> results = new HashMap<>();
    private int started;
    /// @param digit a hexadecimal digit, which becomes the name of the packages' directory
    public static Result success(String digit) {
        return new Result(
                Optional.of(new BuiltPackages(digit.repeat(64), digit.repeat(64), Map.of("r", "4.2.2"))),
                "",
                Optional.empty());
    }

    public synchronized void end(String id, Result result) {
        results.put(id, result);
        notifyAll();
    }

    @Override
    public synchronized StartedBuild start(Language language, byte[] file, Optional<String> version) {
        return new StartedBuild("b" + ++started, FakeAgent.NODE, FakeAgent.NOW);
    }

    @Override
    public synchronized Progress progress(StartedBuild build, int first, Duration wait) throws InterruptedException {
        while (wait.isPositive() && !results.containsKey(build.id())) wait();
        return new Progress(List.of(), Optional.ofNullable(results.get(build.id())));
    }

    @Override
    public List<String> log(Result result) {
        return List.of("first line", "second line");
    }

    @Override
    public void retain(Set<Result> next) {
        retained = next;
    }

    @Override
    public Path directory(BuiltPackages packages) {
        return Path.of("/", packages.files().substring(0, 1));
    }

    @Override
    public Optional<String> problem(BuiltPackages packages) {
        return problem;
    }

    @Override
    public boolean awaitDirectory(Path directory, AppId app, Duration wait) throws IOException {
        if (problem.isPresent()) throw new IOException(problem.get());
        return true;
    }
}
