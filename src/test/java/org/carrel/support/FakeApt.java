package org.carrel.support;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.carrel.server.host.SystemPackages;

/// A machine whose apt-get only records its commands. Installing Shiny adds it and `Rscript`.
public final class FakeApt implements SystemPackages.Tools {
    public final List<List<String>> commands = new CopyOnWriteArrayList<>();
    public volatile int updateStatus;
    public volatile int installStatus;
    public volatile boolean shiny;

    private final boolean root;
    private final Set<String> programs = ConcurrentHashMap.newKeySet();

    public FakeApt(boolean root, String... programs) {
        this.root = root;
        this.programs.addAll(List.of(programs));
    }

    /// Returns the packages that were requested.
    public List<String> packages() {
        return commands.stream()
                .filter(command -> command.contains("install"))
                .flatMap(command -> command.stream().skip(command.indexOf("--no-install-recommends") + 1L))
                .toList();
    }

    @Override
    public boolean isRoot() {
        return root;
    }

    @Override
    public boolean has(String program) {
        return programs.contains(program);
    }

    @Override
    public boolean hasShiny() {
        return shiny;
    }

    @Override
    public int run(List<String> command, Duration timeout, Consumer<List<String>> lines) {
        commands.add(command);
        if (command.contains("update")) return updateStatus;
        if (installStatus != 0) {
            lines.accept(List.of("E: no space left"));
            return installStatus;
        }
        if (command.contains("r-cran-shiny")) {
            programs.add("Rscript");
            shiny = true;
        }
        return 0;
    }
}
