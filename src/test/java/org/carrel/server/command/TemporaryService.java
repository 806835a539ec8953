package org.carrel.server.command;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.carrel.main.Features;
import org.carrel.server.host.SystemService;
import org.carrel.support.ProgramJar;
import picocli.CommandLine;

/// Carrel's real init script, installed below a temporary directory, and a `carrel join` that uses it.
public final class TemporaryService {
    private TemporaryService() {}

    /// @param root contains `carrel.yaml`
    /// @param prefix the command that the init script runs under
    /// @return the init script
    public static Path install(Path root, List<String> prefix) throws IOException {
        Path program = script(
                root.resolve("program"),
                "#!/bin/sh\nexec " + quoted(ProgramJar.withScript(ProgramJar.java())) + " \"$@\"\n");
        Path real = script(
                root.resolve("init"),
                new ServiceUnit(program, Optional.of(root.resolve("carrel.yaml")), Optional.empty()).initScript());
        return script(
                Files.createDirectories(root.resolve("etc/init.d")).resolve("carrel"),
                "#!/bin/sh\nexport CARREL_PIDFILE=%1$s/pid CARREL_LOGFILE=%1$s/log\nexec %2$s %3$s \"$@\"\n"
                        .formatted(root, quoted(prefix), real));
    }

    /// Runs `carrel join` for the service in the working directory.
    public static void main(String[] arguments) {
        System.exit(new CommandLine(new JoinCommand(
                        Features.ALL, () -> SystemService.find(Path.of("").toAbsolutePath())))
                .execute(arguments));
    }

    private static String quoted(List<String> command) {
        return command.stream().map(word -> "'" + word + "'").collect(Collectors.joining(" "));
    }

    private static Path script(Path file, String text) throws IOException {
        return Files.setPosixFilePermissions(
                Files.writeString(file, text), PosixFilePermissions.fromString("rwxr-xr-x"));
    }
}
