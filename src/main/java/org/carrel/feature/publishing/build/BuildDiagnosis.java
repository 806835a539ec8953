package org.carrel.feature.publishing.build;

import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.carrel.domain.Excerpts;

/// Explains a build step's failure from its last lines of output. If a system dependency is missing, the explanation
/// names its Debian package.
final class BuildDiagnosis {
    private static final int MAX_SHOWN_LENGTH = 400;
    private static final int CAUSE_LINES = 4;

    /// Maps names in build errors to Debian packages. Each row has packages, followed by a pattern for the names.
    /// A name can be a header, a program, a library without `lib`, or a term from `SystemRequirements`. The first
    /// matching row is used.
    private static final List<Known> KNOWN = Stream.of(
                    "build-essential make|gcc|cc|g\\+\\+|c\\+\\+|x86_64-linux-gnu-gcc|aarch64-linux-gnu-gcc",
                    "gfortran gfortran",
                    "cmake cmake",
                    "cargo cargo|rustc",
                    "pkg-config pkg-config",
                    "git git",
                    "pandoc pandoc",
                    "texlive-latex-extra pdflatex",
                    "texlive-xetex xelatex",
                    "texlive-luatex texlive-latex-extra lualatex",
                    "python3-pip pip",
                    "python3-dev Python",
                    "default-jdk jni|jvm|java|javac",
                    "libcurl4-openssl-dev curl",
                    "libssl-dev openssl|ssl|crypto",
                    "libxml2-dev xml|xml2",
                    "zlib1g-dev zlib|z",
                    "libbz2-dev bzlib|bz2",
                    "liblzma-dev lzma",
                    "libpng-dev png|png16",
                    "libjpeg-dev jpeglib|jpeg",
                    "libtiff-dev tiff|tiffio",
                    "libcairo2-dev cairo",
                    "libfreetype-dev ft2build|freetype|freetype2",
                    "libfontconfig-dev fontconfig",
                    "libharfbuzz-dev hb|hb-ft|harfbuzz",
                    "libfribidi-dev fribidi",
                    "libgdal-dev gdal",
                    "libgeos-dev geos|geos_c",
                    "libproj-dev proj|proj_api",
                    "libudunits2-dev udunits2|udunits-2",
                    "libnetcdf-dev netcdf|nc",
                    "libhdf5-dev hdf5",
                    "libpq-dev pq|pq-fe|pg",
                    "libmariadb-dev mysql|mariadb|mysqlclient",
                    "libsqlite3-dev sqlite3",
                    "unixodbc-dev sql|odbc",
                    "libsodium-dev sodium",
                    "libgit2-dev git2",
                    "libgsl-dev gsl",
                    "libgmp-dev gmp",
                    "libmpfr-dev mpfr",
                    "libglpk-dev glpk",
                    "libfftw3-dev fftw3",
                    "libnlopt-dev nlopt",
                    "libicu-dev unicode|icuuc|icui18n|icu4c",
                    "libmagick++-dev Magick\\+\\+",
                    "libpoppler-cpp-dev poppler-cpp|poppler-document",
                    "libuv1-dev uv",
                    "libffi-dev ffi",
                    "libblas-dev blas",
                    "liblapack-dev lapack")
            .map(Known::of)
            .toList();

    /// Matches the installation advice that the configure scripts of many R packages print.
    private static final Pattern ADVICE = Pattern.compile("\\* deb: *([a-z0-9+.-]+(?: [a-z0-9+.-]+-dev)*)");
    private static final List<Pattern> MISSING_DEPENDENCY = Stream.of(
                    "fatal error: '?([\\w/+.-]+\\.h(?:pp)?)'?:? (?:No such file|file not found)",
                    "cannot find (-l[\\w+.-]+)",
                    "([\\w+.-]+\\.so[0-9.]*): cannot open shared object file",
                    "([\\w+-]+[-_]config)(?: executable)? not found",
                    "(?:^|: )([\\w+-]+): (?:command )?not found",
                    "^make.*: ([\\w+-]+): No such file",
                    "command '([\\w+-]+)' failed: No such file",
                    "\\b(pandoc|pdflatex|xelatex|lualatex)\\b.* not found")
            .map(Pattern::compile)
            .toList();
    private static final Pattern TEX_ENGINE = Pattern.compile("running (\\w+latex) - 1");
    private static final Pattern NO_DISTRIBUTION = Pattern.compile("No matching distribution found for (\\S+)");
    private static final Pattern REQUIREMENTS = Pattern.compile("^SystemRequirements: (.*)");
    private static final Pattern ERROR = Pattern.compile("^(ERROR|\\w*Error)\\b|^configure: error|: (fatal )?error: ");
    /// Matches the failures whose likely cause is a missing library.
    private static final Pattern NOT_COMPILED = Pattern.compile("(configuration|compilation) failed");

    private record Known(String debian, Pattern names) {
        static Known of(String row) {
            int gap = row.lastIndexOf(' ');
            return new Known(row.substring(0, gap), Pattern.compile("(?i)(lib)?(" + row.substring(gap + 1) + ")"));
        }
    }

    private BuildDiagnosis() {}

    static String of(List<String> lines) {
        String message = matches(ADVICE, lines)
                .findFirst()
                .map(debian -> "a system library is missing" + install(debian))
                .or(() -> matches(NO_DISTRIBUTION, lines).findFirst().map(BuildDiagnosis::noDistribution))
                .or(() -> missingTex(lines))
                .or(() -> missingDependency(lines))
                .orElseGet(() -> cause(lines) + requirements(lines));
        return message.replaceFirst("\\.$", "");
    }

    private static String noDistribution(String requirement) {
        return "could not find a release of " + truncate(requirement)
                + " for the server's Python version in any reachable package"
                + " index; check the name and version, or ask an administrator to check the setting"
                + " `publishing.pypi` or to install the package";
    }

    /// Quarto names the engine in an earlier line. It suggests an installation for one user, which steps would not
    /// find.
    private static Optional<String> missingTex(List<String> lines) {
        if (lines.stream().noneMatch(line -> line.contains("No TeX installation was detected")))
            return Optional.empty();
        return matches(TEX_ENGINE, lines)
                .findFirst()
                .flatMap(engine -> debian(engine).map(it -> "the server is missing " + engine + install(it)));
    }

    /// Finds a missing system dependency in the build output. Configure scripts also print harmless "not found"
    /// messages about optional features. To skip those, this method takes the last match and ignores unknown
    /// programs.
    private static Optional<String> missingDependency(List<String> lines) {
        for (Pattern pattern : MISSING_DEPENDENCY)
            for (String name : matches(pattern, lines).toList().reversed()) {
                Optional<String> debian = debian(name);
                if (debian.isPresent()) return Optional.of("the server is missing " + name + install(debian.get()));
                if (name.contains(".") || name.startsWith("-l"))
                    return Optional.of("the server is missing " + truncate(name)
                            + "; to find the system package that provides it, an administrator can run: apt-file search "
                            + truncate(name.replaceFirst("^-l(.*)", "lib$1.so")));
            }
        return Optional.empty();
    }

    /// Returns the Debian package for a name such as `curl/curl.h`, `-lxml2`, `libgdal.so.32`, `gdal-config` or
    /// `make`.
    private static Optional<String> debian(String name) {
        String stem = name.replaceFirst("^-l", "").replaceFirst("[./].*", "");
        return Stream.of(stem, stem.replaceFirst("[-_]config$", ""))
                .flatMap(word -> KNOWN.stream()
                        .filter(known -> known.names().matcher(word).matches()))
                .map(Known::debian)
                .findFirst();
    }

    private static String requirements(List<String> lines) {
        Optional<String> named = matches(REQUIREMENTS, lines).findFirst();
        if (named.isEmpty() || lines.stream().noneMatch(NOT_COMPILED.asPredicate())) return "";
        String debian = Stream.of(named.get().split("[^\\w+-]+"))
                .flatMap(word -> word.endsWith("-dev") ? Stream.of(word) : debian(word).stream())
                .filter(it -> !it.equals("build-essential"))
                .distinct()
                .collect(Collectors.joining(" "));
        return ". The package lists these system requirements: " + truncate(named.get())
                + (debian.isEmpty() ? "" : install(truncate(debian)));
    }

    /// Extracts the root cause from the build output. For R, that is the first error. For Python, it is the last
    /// error.
    private static String cause(List<String> lines) {
        List<Integer> errors = IntStream.range(0, lines.size())
                .filter(index -> ERROR.matcher(lines.get(index)).find())
                .boxed()
                .toList();
        if (errors.isEmpty()) return lines.isEmpty() ? "the command printed no output" : truncate(lines.getLast());
        boolean isPython = lines.stream().anyMatch(line -> line.contains("Traceback (most recent call last)"));
        int first = isPython ? errors.getLast() : errors.getFirst();
        Stream<String> more = lines.stream()
                .skip(first + 1L)
                .takeWhile(line -> line.startsWith(" ") || line.startsWith("! "))
                .limit(CAUSE_LINES - 1);
        return truncate(Stream.concat(Stream.of(lines.get(first)), more)
                .map(String::strip)
                .collect(Collectors.joining(" ")));
    }

    private static Stream<String> matches(Pattern pattern, List<String> lines) {
        return lines.stream().map(pattern::matcher).filter(Matcher::find).map(match -> match.group(1));
    }

    private static String install(String debian) {
        return "; ask an administrator to run: apt-get install " + debian;
    }

    private static String truncate(String text) {
        return Excerpts.of(text, MAX_SHOWN_LENGTH);
    }
}
