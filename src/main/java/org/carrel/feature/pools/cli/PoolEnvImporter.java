package org.carrel.feature.pools.cli;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.carrel.base.file.TextFile;
import org.carrel.base.yaml.Quantities;
import org.carrel.base.yaml.YamlWriter;
import org.carrel.cli.conversion.ImportResult;
import org.carrel.cli.conversion.ImportResult.Note;
import org.carrel.domain.idle.IdlePolicy;
import org.carrel.feature.pools.service.PoolReader;

/// Converts the environment variables of the legacy RStudio pool service and its proxy to Carrel settings.
///
/// The legacy service's machines boot a stock cloud image and pull an RStudio container. This importer generates a boot
/// script that does the same. The script is stored next to the settings file.
///
/// Source: the README and both `config.js` files of openforis/rstudio-pool-service.
public final class PoolEnvImporter {
    /// The file name of the machines' first-boot script, which is stored next to the settings file.
    public static final String BOOT_SCRIPT = "rstudio-boot.sh";

    private static final int MAX_FILE_BYTES = 64 << 10;
    /// Matches a line as Docker Compose and dotenv parse it. Outside quotes, a `#` after a space starts a comment.
    private static final Pattern LINE = Pattern.compile(
            "\\s*(?:export\\s+)?([A-Za-z_][A-Za-z0-9_]*)\\s*=" + "\\s*('[^']*'|\"[^\"]*\"|.*?)\\s*(?:(?<=\\s)#.*)?");
    private static final Pattern REGISTRY = Pattern.compile("[A-Za-z0-9][A-Za-z0-9.:/_-]{0,254}");
    private static final Pattern ROUTE = Pattern.compile("(https?)://[^/:]+(?::(\\d{1,5}))?/?");
    private static final int DEFAULT_AGENT_PORT = 8786;

    private static final Map<String, String> NOT_IMPORTED = Map.of(
            "ARENA_POOL_SERVICE_KEY",
                    "is replaced by tokens; create a token for each client"
                            + " with: carrel token --scope pool --expires 365d",
            "PROXY_KEY", "is not needed, because Carrel is the proxy and sends its own URL to clients",
            "SERVICE_URL",
                    "is not needed, because Carrel also acts as the proxy;"
                            + " clients send their commands to the path /pool on Carrel",
            "ARENA_PROXY_URL", "is not needed, because Carrel also acts as the proxy",
            "STRING_TO_REPLACE", "");

    private record Variable(String value, String source, int line) {}

    private final Map<String, Variable> variables;
    private final List<Note> notes = new ArrayList<>();

    private PoolEnvImporter(Map<String, Variable> variables) {
        this.variables = new TreeMap<>(variables);
    }

    /// @param boot the content of the script named by `BOOT_SCRIPT`
    public record Pool(ImportResult imported, String boot) {}

    /// @param files files with `NAME=value` lines; if a variable is set twice, the later value is used
    /// @param environment the variables to use if no files are given
    public static Pool read(List<Path> files, Map<String, String> environment) throws IOException {
        Map<String, Variable> variables = new LinkedHashMap<>();
        for (Path file : files) read(file, variables);
        if (files.isEmpty())
            environment.forEach((name, value) -> {
                if (!value.isBlank()) variables.put(name, new Variable(value, "environment", 0));
            });
        if (Set.of("MAX_INSTANCES", "IMAGE_ID", "TIMEOUT_INSTANCE").stream().noneMatch(variables::containsKey))
            throw new IOException("could not find MAX_INSTANCES, IMAGE_ID or TIMEOUT_INSTANCE; specify"
                    + " the .env files of the RStudio pool service and its proxy");
        return new PoolEnvImporter(variables).read(!files.isEmpty());
    }

    private static void read(Path file, Map<String, Variable> variables) throws IOException {
        List<String> lines = TextFile.read(file, MAX_FILE_BYTES).lines().toList();
        for (int i = 0; i < lines.size(); i++) {
            String line = lines.get(i);
            if (line.isBlank() || line.strip().startsWith("#")) continue;
            Matcher parts = LINE.matcher(line);
            if (!parts.matches()) throw new IOException(file + ":" + (i + 1) + ": expected NAME=value");
            String value = unquoted(parts.group(2));
            if (!value.isEmpty()) variables.put(parts.group(1), new Variable(value, file.toString(), i + 1));
        }
    }

    private static String unquoted(String value) {
        boolean quoted = value.length() > 1
                && (value.startsWith("'") && value.endsWith("'") || value.startsWith("\"") && value.endsWith("\""));
        return quoted ? value.substring(1, value.length() - 1) : value;
    }

    private Pool read(boolean files) {
        YamlWriter yaml = new YamlWriter();
        yaml.comment("Generated by carrel import pool-env from the environment of the RStudio pool service.");
        writeListen(yaml);
        Optional<String> defaultUrl = validValue("DEFAULT_URL", Pattern.compile("https?://[^\\s?#]{1,500}"));
        if (defaultUrl.isPresent())
            yaml.open("faces").value("default-url", defaultUrl.get()).close();
        yaml.open("pools").open("rstudio").value("purpose", "RStudio").value("inherit", "true");
        for (Map.Entry<String, String> each :
                Map.of("IMAGE_ID", "image", "IMAGE_TYPE", "type").entrySet())
            if (!variables.containsKey(each.getKey()))
                notes.add(new Note(
                        each.getKey(),
                        List.of(),
                        "this variable is missing; set pools.rstudio." + each.getValue()
                                + " in the new settings file"));
        copyValue(yaml, "region", "REGION");
        copyValue(yaml, "image", "IMAGE_ID");
        copyValue(yaml, "type", "IMAGE_TYPE");
        copyValue(yaml, "key", "KEY_NAME");
        copyValue(yaml, "profile", "INSTANCE_PROFILE");
        validValue("SECURITY_GROUP", PoolReader.EC2_NAME)
                .ifPresent(group -> yaml.list("security-groups", List.of(group)));
        writeWebPort(yaml);
        Optional<String> registry = validValue("ACCOUNT", REGISTRY);
        if (registry.isPresent()) yaml.value("user-data", BOOT_SCRIPT);
        number("MAX_INSTANCES", 1000).ifPresent(max -> yaml.value("max", max));
        writeMinFree(yaml);
        writeIdleTimeout(yaml);
        yaml.close().close();
        noteRemainingVariables(files);
        notes.sort(Comparator.comparing(Note::source)
                .thenComparing(note -> note.lines().isEmpty() ? 0 : note.lines().getFirst()));
        String region = Optional.ofNullable(variables.get("REGION"))
                .map(Variable::value)
                .orElse("$REGION");
        return new Pool(
                new ImportResult(yaml.toString(), 0, List.of(), notes),
                registry.map(it -> boot(it, region)).orElse(""));
    }

    private void writeListen(YamlWriter yaml) {
        Optional<String> port = number("PORT", 65535);
        if (port.isEmpty()) return;
        yaml.value("listen", "127.0.0.1:" + port.get());
        note(
                "PORT",
                "is now reachable only from this machine, whereas the old proxy accepted plain HTTP from any"
                        + " machine. For remote access, set up `tls` or a reverse proxy (`trusted-proxies`)");
    }

    private void writeWebPort(YamlWriter yaml) {
        Variable route = variables.get("ROUTE_TO_REPLACE");
        if (route == null) return;
        Matcher parts = ROUTE.matcher(route.value());
        if (!parts.matches() || parts.group(1).equals("https"))
            note(
                    "ROUTE_TO_REPLACE",
                    "was not imported: Carrel always connects to pool machines over plain HTTP and"
                            + " uses the root path (/). The pool's `web` setting specifies the port");
        else yaml.value("web", Optional.ofNullable(parts.group(2)).orElse("80"));
    }

    /// Writes the `min-free` setting commented out. The setting launches machines in advance, and assigning such a
    /// machine to a user requires the Carrel agent. The legacy image does not contain that agent.
    private void writeMinFree(YamlWriter yaml) {
        Optional<String> minFree = number("MIN_FREE_INSTANCES", 1000).filter(number -> !number.equals("0"));
        if (minFree.isEmpty()) return;
        yaml.comment("To keep machines ready, install JDK 25 and Carrel (in"
                + " /opt/carrel) in the machine image. Then uncomment these lines:");
        yaml.comment("agent: " + DEFAULT_AGENT_PORT);
        yaml.comment("min-free: " + minFree.get());
        note(
                "MIN_FREE_INSTANCES",
                "has no effect until Carrel is installed in the machine image. Until then, machines are"
                        + " launched on demand. For instructions, see the comment in the new settings file");
    }

    private void writeIdleTimeout(YamlWriter yaml) {
        Optional<String> millis = number("TIMEOUT_INSTANCE", Integer.MAX_VALUE);
        if (millis.isEmpty()) return;
        Duration idle = Duration.ofSeconds(Long.parseLong(millis.get()) / 1000);
        if (idle.compareTo(PoolReader.MIN_IDLE_TIMEOUT) < 0) {
            idle = PoolReader.MIN_IDLE_TIMEOUT;
            note("TIMEOUT_INSTANCE", "was raised to " + Quantities.format(idle) + ", the minimum idle timeout");
        }
        if (!idle.equals(IdlePolicy.DEFAULT.after().orElse(Duration.ZERO)))
            yaml.value("idle", Quantities.format(idle).replace(" ", ""));
    }

    /// Adds notes about the variables that were not imported. Unknown variables are reported only if they come from
    /// files, because a process environment contains unrelated variables.
    private void noteRemainingVariables(boolean files) {
        variables.forEach((name, value) -> {
            String advice = NOT_IMPORTED.get(name);
            if (advice != null && !advice.isEmpty()) note(name, advice);
            else if (advice == null && files && !KNOWN.contains(name))
                note(name, "was not imported: it is not a known variable of the RStudio pool service");
        });
    }

    private static final Set<String> KNOWN = Set.of(
            "MIN_FREE_INSTANCES",
            "MAX_INSTANCES",
            "IMAGE_ID",
            "IMAGE_TYPE",
            "REGION",
            "ACCOUNT",
            "SECURITY_GROUP",
            "INSTANCE_PROFILE",
            "KEY_NAME",
            "PORT",
            "DEFAULT_URL",
            "ROUTE_TO_REPLACE",
            "TIMEOUT_INSTANCE");

    private void copyValue(YamlWriter yaml, String key, String name) {
        validValue(name, PoolReader.EC2_NAME).ifPresent(value -> yaml.value(key, value));
    }

    private Optional<String> number(String name, int max) {
        return validValue(name, Pattern.compile("\\d{1,10}")).filter(number -> {
            boolean fits = Long.parseLong(number) <= max;
            if (!fits) note(name, "was not imported: its value is greater than " + max);
            return fits;
        });
    }

    private Optional<String> validValue(String name, Pattern pattern) {
        Variable value = variables.get(name);
        if (value == null) return Optional.empty();
        if (pattern.matcher(value.value()).matches()) return Optional.of(value.value());
        note(name, "was not imported: its value is invalid");
        return Optional.empty();
    }

    private void note(String name, String message) {
        Variable value = variables.get(name);
        if (value == null) return;
        notes.add(new Note(value.source(), value.line() > 0 ? List.of(value.line()) : List.of(), name + " " + message));
    }

    /// Returns the first-boot script. Sources: Amazon ECR, "Private registry authentication"; rocker/rstudio,
    /// `DISABLE_AUTH`.
    private static String boot(String registry, String region) {
        return """
                #!/bin/sh
                # Runs at first boot and starts RStudio in a container on port 8787. RStudio requires no sign-in, so the
                # security group must allow connections only from the Carrel gateways.
                apt-get update
                apt-get install -y docker.io awscli
                aws ecr get-login-password --region %s | docker login --username AWS --password-stdin %s
                docker run -d --restart always -p 8787:8787 -e DISABLE_AUTH=true %s/rstudio
                """.formatted(region, registry, registry)
                + "# Start the Carrel agent if it is installed. Only pools with the agent setting use it.\nif [ -x"
                + " /opt/carrel/carrel ]; then\n"
                + PoolReader.USER_DATA.substring(PoolReader.USER_DATA.indexOf('\n') + 1) + "fi\n";
    }
}
