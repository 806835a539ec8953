package org.carrel.feature.pools.cli;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.concurrent.Callable;
import org.carrel.cli.conversion.ImportTarget;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Implements `carrel import pool-env`, which converts the settings of the older pool service.
@Command(
        name = "pool-env",
        description = {
            "Create carrel.yaml from the environment variables of" + " the older RStudio pool service and its proxy.",
            "Variables that cannot be converted are listed on standard error,"
                    + " with suggested alternatives. Secret keys are never printed."
        },
        mixinStandardHelpOptions = true,
        footer = {"", "Example:", "  carrel import pool-env service/.env proxy/.env -o carrel.yaml"})
public final class ImportPoolEnvCommand implements Callable<Integer> {
    @Parameters(
            paramLabel = "FILE",
            arity = "0..*",
            description = "Files with NAME=value lines, such as .env (default: the environment of this command).")
    private List<Path> files = List.of();

    @Option(
            names = {"-o", "--output"},
            paramLabel = "FILE",
            description = {
                "Write the settings to FILE, and write the first-boot script " + PoolEnvImporter.BOOT_SCRIPT
                        + " to the same directory.",
                "Existing files are never overwritten."
            })
    private @Nullable Path output;

    @Override
    public Integer call() throws IOException {
        PoolEnvImporter.Pool pool = PoolEnvImporter.read(files, System.getenv());
        Path target = output;
        if (target == null) System.out.print(pool.imported().settings());
        else write(pool, target.toAbsolutePath());
        pool.imported().notes().forEach(System.err::println);
        if (target == null && !pool.boot().isEmpty())
            System.err.println("The generated settings need the script " + PoolEnvImporter.BOOT_SCRIPT
                    + ". Use -o carrel.yaml to write both the settings and the script.");
        if (target != null) System.err.println("Next: " + ImportTarget.checkAndStart(target));
        return 0;
    }

    private static void write(PoolEnvImporter.Pool pool, Path settings) throws IOException {
        Path boot = settings.resolveSibling(PoolEnvImporter.BOOT_SCRIPT);
        ImportTarget.requireAbsent(List.of(settings, boot));
        if (!pool.boot().isEmpty()) Files.writeString(boot, pool.boot(), StandardOpenOption.CREATE_NEW);
        Files.writeString(settings, pool.imported().settings(), StandardOpenOption.CREATE_NEW);
    }
}
