package org.carrel.launch.docker;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.carrel.base.child.ChildProgram;
import org.carrel.launch.ContainerSpec.Mount;

/// Makes the host's Perl available in containers, whose images may not include Perl. The executable, the dynamic
/// loader, the libraries and the modules are mounted read-only. Perl therefore depends on nothing in the image,
/// whatever its distribution.
/// @param command the command that runs Perl, to which Perl's arguments are appended
record HostPerl(List<Mount> mounts, List<String> command) {
    private static final String MOUNT_ROOT = "/.carrel/";
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    /// A script that loads the modules that Carrel's scripts use, and prints the required paths. The line prefixes
    /// are `p` for the program, `m` for a module directory and `l` for a library.
    private static final String LIST_DEPENDENCIES_SCRIPT = """
            use Socket; use POSIX ":sys_wait_h"; print "p $^X\n";
            for my $d (@INC) { print "m $d\n" if !ref $d && grep { index($_, "$d/") == 0 } values %INC }
            open M, "/proc/self/maps"; my %seen; while (<M>) { m{ (/[^ ]+[.]so[^ \\n]*)$} && !$seen{$1}++ && print "l $1\n" }
            """;

    /// @throws IOException if Perl is not installed. The message says how to install it
    static HostPerl ofThisMachine() throws IOException {
        Path program = Path.of("/usr/bin/perl");
        Path loader = program;
        Set<Path> modules = new LinkedHashSet<>();
        Set<Path> libraries = new LinkedHashSet<>();
        for (String line : listDependencies(program)) {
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
        // Libraries in module directories are loaded through their modules.
        libraries.removeIf(library -> modules.stream().anyMatch(library::startsWith));
        List<Mount> mounts = new ArrayList<>();
        List<String> command = new ArrayList<>(List.of(addMount(mounts, loader, "loader"), "--library-path"));
        List<String> inside = new ArrayList<>();
        for (Path library : libraries) inside.add(addMount(mounts, library, "lib" + inside.size()));
        command.add(String.join(":", inside));
        command.add(addMount(mounts, program, "perl"));
        for (Path module : modules) command.add("-I" + addMount(mounts, module, "inc" + mounts.size()));
        return new HostPerl(List.copyOf(mounts), List.copyOf(command));
    }

    private static String addMount(List<Mount> mounts, Path path, String name) {
        mounts.add(new Mount(path.toString(), MOUNT_ROOT + name, true));
        return MOUNT_ROOT + name;
    }

    private static List<String> listDependencies(Path perl) throws IOException {
        if (!Files.isExecutable(perl))
            throw new IOException("Carrel needs Perl to start containers; run: apt-get install perl-base");
        ChildProgram.Result result = ChildProgram.isolated(List.of(perl.toString(), "-e", LIST_DEPENDENCIES_SCRIPT))
                .runAsIo(TIMEOUT);
        if (result.status() != 0)
            throw new IOException("could not list the modules and libraries that Perl needs: "
                    + result.errors().strip());
        return result.output().lines().filter(line -> line.matches("[pml] /.+")).toList();
    }
}
