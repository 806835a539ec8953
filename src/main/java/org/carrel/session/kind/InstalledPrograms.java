package org.carrel.session.kind;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.carrel.base.child.ChildProgram;
import org.carrel.base.child.ChildTimeoutException;
import org.carrel.base.file.FileStamps;
import org.carrel.domain.Excerpts;
import org.jspecify.annotations.Nullable;

/// Finds the programs and R packages that app kinds need on this machine.
///
/// Querying R takes half a second, so this class caches the results. A positive result never expires. A negative result
/// is reconsidered after 30 seconds, and R runs again if its libraries or startup files have changed.
final class InstalledPrograms {
    private static final Duration NEGATIVE_CACHE_TTL = Duration.ofSeconds(30);
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final int MAX_MESSAGE_LENGTH = 8192;
    /// The `PATH` of sessions.
    static final List<String> DEFAULT_DIRECTORIES =
            List.of("/usr/local/bin", "/usr/bin", "/bin", "/usr/local/sbin", "/usr/sbin", "/sbin");

    private static final Predicate<Packages> NEEDS_SHINY =
            packages -> packages.library().isPresent();
    private static final Predicate<Packages> NEEDS_RSERVE =
            packages -> packages.rserve().isPresent();
    private static final Predicate<Packages> NEEDS_MARKDOWN =
            packages -> packages.markdown().isPresent();
    private static final Pattern ANSWER = Pattern.compile("\\[([^|\\[\\]]*)\\|([^|\\[\\]]*)\\|([^|\\[\\]]*)]$");

    /// Prints the files that decide what R finds (see `?Startup`), and then the answer. `.libPaths()` omits the
    /// libraries that do not exist yet.
    private static final String QUERY = "libs <- c(.libPaths(), R.home('site-library'), "
            + "unlist(strsplit(Sys.getenv(c('R_LIBS', 'R_LIBS_USER', 'R_LIBS_SITE')), ':'))); "
            + "startup <- c(file.path(R.home('etc'), c('Renviron', 'Renviron.site', 'Rprofile.site')), "
            + "'~/.Renviron', '~/.Rprofile'); "
            + "writeLines(c('', paste('library', unique(path.expand(libs))), paste('file', path.expand(startup)))); "
            + "cat('[', dirname(system.file(package='shiny')), '|', "
            + "system.file('libs', 'Rserve', package='Rserve'), '|', "
            + "system.file(package='rmarkdown'), ']', sep='')";
    private static final Pattern INPUT = Pattern.compile("(?m)^(library|file) (/.*)$");
    /// The paths that change when a package is installed, relative to a library and including the library itself.
    private static final List<String> PACKAGE_FILES = List.of(
            "",
            "shiny/Meta/package.rds",
            "rmarkdown/Meta/package.rds",
            "Rserve/Meta/package.rds",
            "Rserve/libs/Rserve");

    private static final InstalledPrograms THIS_MACHINE =
            withOwnPath(System.getenv().getOrDefault("PATH", ""));

    private final List<String> directories;
    private final List<String> ownDirectories;
    private final Duration timeout;
    /// Lets only one R run at a time, and guards the changes to the cache.
    private final ReentrantLock queryLock = new ReentrantLock();

    private volatile @Nullable Packages packages;
    private final LongSupplier nanoTime;
    private long checkedAt;
    private FileStamps queryStamps = FileStamps.of(List.of(), 0);

    InstalledPrograms(List<String> directories) {
        this(directories, System::nanoTime, TIMEOUT);
    }

    InstalledPrograms(List<String> directories, LongSupplier nanoTime, Duration timeout) {
        this(directories, List.of(), nanoTime, timeout);
    }

    private InstalledPrograms(
            List<String> directories, List<String> ownDirectories, LongSupplier nanoTime, Duration timeout) {
        this.ownDirectories = ownDirectories;
        this.nanoTime = nanoTime;
        this.timeout = timeout;
        this.directories = List.copyOf(directories);
    }

    static InstalledPrograms ofThisMachine() {
        return THIS_MACHINE;
    }

    /// @param path the `PATH` of Carrel's own process, which sessions do not inherit
    static InstalledPrograms withOwnPath(String path) {
        List<String> own =
                Stream.of(path.split(":", -1)).filter(it -> it.startsWith("/")).toList();
        return new InstalledPrograms(DEFAULT_DIRECTORIES, own, System::nanoTime, TIMEOUT);
    }

    /// Returns whether a session can run the program by its name.
    boolean has(String program) {
        return findIn(directories, program).isPresent();
    }

    /// Searches the `PATH` of sessions, and then Carrel's own.
    Optional<Path> find(String program) {
        return findIn(directories, program).or(() -> findIn(ownDirectories, program));
    }

    private static Optional<Path> findIn(List<String> directories, String program) {
        return directories.stream()
                .map(directory -> Path.of(directory, program))
                .filter(Files::isExecutable)
                .findFirst();
    }

    /// Returns the reason why Shiny apps cannot run on this machine and how to fix it, or empty if they can run.
    Optional<String> shinyProblem() {
        if (!has("R"))
            return Optional.of("R is not installed; run apt-get install r-base-core"
                    + " r-cran-shiny, or install your system's R packages");
        return problem(
                NEEDS_SHINY,
                "the R package shiny is not installed; run apt-get install"
                        + " r-cran-shiny, or install.packages(\"shiny\") in R");
    }

    /// Loads Shiny, which takes about a second. A package that was compiled for an older R is present, but
    /// may lack symbols. Check `shinyProblem` first.
    Optional<String> shinyLoadProblem() {
        String r = find("R").map(Path::toString).orElse("R");
        try {
            ChildProgram.Result result = ChildProgram.of(List.of(r, "--no-echo", "--no-save", "-e", "library(shiny)"))
                    .mergeErrors()
                    .runAsIo(timeout);
            if (result.status() == 0) return Optional.empty();
            String output = Excerpts.printable(result.output().strip().replaceAll("\\s+", " "), MAX_MESSAGE_LENGTH);
            return Optional.of("R cannot load the package shiny (" + output + "). If R is newer than its packages,"
                    + " run this in R as root: update.packages(checkBuilt = TRUE, instlib = .Library.site[1])");
        } catch (IOException failed) {
            return Optional.of("could not test whether R can load the package shiny: " + failed.getMessage());
        }
    }

    /// Returns the reason why R Markdown documents cannot run on this machine and how to fix it, or empty if they
    /// can run. Check `shinyProblem` first.
    Optional<String> markdownProblem() {
        return problem(
                NEEDS_MARKDOWN,
                "this document needs the R package rmarkdown, which is not installed; run"
                        + " apt-get install r-cran-rmarkdown, or install.packages(\"rmarkdown\") in R");
    }

    /// Returns the reason why Rserve cannot run on this machine and how to fix it, or empty if it can run.
    Optional<String> rserveProblem() {
        if (!has("R"))
            return Optional.of("R is not installed; run apt-get install r-base-core"
                    + " r-cran-rserve, or install your system's R packages");
        return problem(
                NEEDS_RSERVE,
                "the R package Rserve is not installed; run apt-get install"
                        + " r-cran-rserve, or install.packages(\"Rserve\") in R");
    }

    private Optional<String> problem(Predicate<Packages> hasRequired, String advice) {
        Packages found = packages(hasRequired);
        if (hasRequired.test(found)) return Optional.empty();
        return Optional.of(found.hasResponded() ? advice + " (" + found.message() + ")" : found.message());
    }

    /// Returns the path of the Rserve executable, which must be started with `R CMD`.
    Optional<String> rserve() {
        return has("R") ? packages(NEEDS_RSERVE).rserve() : Optional.empty();
    }

    /// Returns the R library directory that contains shiny, or empty if that is a system library. Sessions do not
    /// share Carrel's home directory, so R in a session cannot find a personal library without this path.
    Optional<String> rLibrary() {
        if (!has("R")) return Optional.empty();
        return packages(NEEDS_SHINY).library().filter(library -> !library.startsWith("/usr/"));
    }

    /// Returns the installed R packages, from the cache if possible.
    /// @param hasRequired tests whether the cached result contains the package that the caller needs. If it does,
    ///     the result is used regardless of its age
    private Packages packages(Predicate<Packages> hasRequired) {
        Packages known = packages;
        if (known != null && hasRequired.test(known)) return known;
        try {
            // The holder of the lock also looks at R's libraries, which can be on a file server that hangs.
            if (!queryLock.tryLock(timeout.toNanos(), TimeUnit.NANOSECONDS)) return timedOut();
            try {
                return refresh(hasRequired);
            } finally {
                queryLock.unlock();
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return unanswered("interrupted while waiting for R");
        }
    }

    private Packages refresh(Predicate<Packages> hasRequired) throws InterruptedException {
        Packages known = packages;
        boolean fresh = nanoTime.getAsLong() - checkedAt < NEGATIVE_CACHE_TTL.toNanos();
        if (known != null && (hasRequired.test(known) || fresh)) return known;
        // Only R can name its files. The second query is thus the first whose stamps were taken in advance.
        List<Path> inputs = new ArrayList<>(known == null ? List.of() : known.inputs());
        if (!inputs.isEmpty()) find("R").ifPresent(inputs::add);
        FileStamps stamps = FileStamps.of(inputs, nanoTime.getAsLong());
        Packages now = known;
        if (now == null || !stamps.confirms(queryStamps)) {
            now = queryR();
            queryStamps = stamps;
        }
        packages = now;
        checkedAt = nanoTime.getAsLong();
        return now;
    }

    private Packages queryR() throws InterruptedException {
        String path = find("R").map(Path::toString).orElse("R");
        try {
            ChildProgram.Result result = ChildProgram.of(List.of(path, "--no-echo", "--no-save", "-e", QUERY))
                    .mergeErrors()
                    .run(timeout);
            String message = result.output().strip();
            return result.status() == 0 ? Packages.of(message) : Packages.none(message);
        } catch (ChildTimeoutException _) {
            return timedOut();
        } catch (IOException e) {
            return unanswered("could not run R: " + e.getMessage());
        }
    }

    private Packages timedOut() {
        return unanswered("R did not respond within " + timeout.toSeconds()
                + " s; check R's startup files, such as .Rprofile, and the disks of its libraries");
    }

    /// Keeps the packages that R has found earlier, so that a query for one app cannot break the others.
    private Packages unanswered(String message) {
        Packages known = Objects.requireNonNullElse(packages, Packages.none(""));
        return new Packages(known.library(), known.rserve(), known.markdown(), message, List.of(), false);
    }

    /// @param library the library that contains shiny
    /// @param rserve the executable of the Rserve package
    /// @param markdown the directory of the rmarkdown package
    /// @param message R's output or another explanation, for error messages
    /// @param inputs the files on which the result depends, or an empty list if R failed
    private record Packages(
            Optional<String> library,
            Optional<String> rserve,
            Optional<String> markdown,
            String message,
            List<Path> inputs,
            boolean hasResponded) {
        /// @param answer R's output, which ends with `[<shiny library>|<Rserve executable>|<rmarkdown
        ///     directory>]`; each part may be empty
        static Packages of(String answer) {
            Matcher matcher = ANSWER.matcher(answer);
            if (!matcher.find()) return none(answer);
            return new Packages(
                    path(matcher.group(1)),
                    path(matcher.group(2)),
                    path(matcher.group(3)),
                    "R did not find the package",
                    inputsOf(answer),
                    true);
        }

        private static List<Path> inputsOf(String answer) {
            try {
                return INPUT.matcher(answer)
                        .results()
                        .flatMap(line -> line.group(1).equals("file")
                                ? Stream.of(Path.of(line.group(2)))
                                : PACKAGE_FILES.stream().map(file -> Path.of(line.group(2), file)))
                        .toList();
            } catch (InvalidPathException unmappable) {
                return List.of();
            }
        }

        static Packages none(String message) {
            return new Packages(
                    Optional.empty(),
                    Optional.empty(),
                    Optional.empty(),
                    message.isEmpty() ? "R did not find the package" : Excerpts.of(message, MAX_MESSAGE_LENGTH),
                    List.of(),
                    true);
        }

        private static Optional<String> path(String text) {
            return text.startsWith("/") ? Optional.of(text) : Optional.empty();
        }
    }
}
