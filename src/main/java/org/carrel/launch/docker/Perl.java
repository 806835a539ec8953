package org.carrel.launch.docker;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.carrel.launch.Contained.Mount;

/// This machine's Perl, as it is lent to containers, whose images may have none: its program, its loader and the
/// directories of its libraries and modules, mounted to be read only. So it needs nothing of an image's, whatever
/// system that was made of.
/// @param command to be put before its own arguments
record Perl(List<Mount> mounts, List<String> command) {
    private static final String INSIDE = "/.carrel/";
    private static final Duration PATIENCE = Duration.ofSeconds(20);

    /// What it has loaded with the modules that our scripts use: `p`rogram, `m`odules' directories, `l`ibraries.
    private static final String ASK = """
            use Socket; use POSIX ":sys_wait_h"; print "p $^X\n";
            for my $d (@INC) { print "m $d\n" if !ref $d && grep { index($_, "$d/") == 0 } values %INC }
            open M, "/proc/self/maps"; my %seen; while (<M>) { m{ (/[^ ]+[.]so[^ \\n]*)$} && !$seen{$1}++ && print "l $1\n" }
            """;

    /// @throws IOException with the next step when there is none
    static Perl ofThisMachine() throws IOException {
        Path program = Path.of("/usr/bin/perl");
        Path loader = program;
        Set<Path> modules = new LinkedHashSet<>();
        Set<Path> libraries = new LinkedHashSet<>();
        for (String line : ask(program)) {
            Path path = Path.of(line.substring(2)).toRealPath();
            switch (line.charAt(0)) {
                case 'p' -> program = path;
                case 'm' -> modules.add(path);
                default -> {
                    if (path.getFileName().toString().startsWith("ld-")) loader = path;
                    else if (path.getParent() != null) libraries.add(path.getParent());
                }
            }
        }
        if (loader.equals(program)) throw new IOException("could not find the dynamic loader of " + program);
        libraries.removeIf(library -> modules.stream().anyMatch(library::startsWith)); // found by their modules
        List<Mount> mounts = new ArrayList<>();
        List<String> command = new ArrayList<>(List.of(lend(mounts, loader, "loader"), "--library-path"));
        List<String> inside = new ArrayList<>();
        for (Path library : libraries) inside.add(lend(mounts, library, "lib" + inside.size()));
        command.add(String.join(":", inside));
        command.add(lend(mounts, program, "perl"));
        for (Path module : modules) command.add("-I" + lend(mounts, module, "inc" + mounts.size()));
        return new Perl(List.copyOf(mounts), List.copyOf(command));
    }

    private static String lend(List<Mount> mounts, Path path, String as) {
        mounts.add(new Mount(path.toString(), INSIDE + as, true));
        return INSIDE + as;
    }

    private static List<String> ask(Path perl) throws IOException {
        if (!Files.isExecutable(perl))
            throw new IOException("Carrel needs Perl to start containers; run: apt-get install perl-base");
        ProcessBuilder builder = new ProcessBuilder(perl.toString(), "-e", ASK).redirectErrorStream(true);
        builder.environment().clear();
        Process process = builder.start();
        try (var said = process.getInputStream()) {
            String text = new String(said.readNBytes(64 * 1024), StandardCharsets.UTF_8);
            if (!process.waitFor(PATIENCE) || process.exitValue() != 0)
                throw new IOException("could not list the modules and libraries that Perl needs: " + text.strip());
            return text.lines().filter(line -> line.matches("[pml] /.+")).toList();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while waiting for Perl", e);
        } finally {
            process.destroyForcibly();
        }
    }
}
