package org.carrel.launch.docker;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Who is let in at registries, from a file as `docker login` writes it: name and password, a token in their stead,
/// or the name of a program that keeps them. Sources: docker login(1), "auths", "Credential helpers"; Engine API
/// v1.41, "Authentication".
/// @param file     read anew each time
/// @param programs directories where those programs are looked for, with `:` between
record RegistryLogins(Path file, String programs) {
    private static final String HUB = "https://index.docker.io/v1/";
    private static final Set<String> NAMES_OF_HUB = Set.of("", "docker.io", "index.docker.io");
    private static final Pattern HELPER = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,60}");
    /// the name for which such a program gives a token and no password
    private static final String TOKEN = "<token>";

    private static final Duration PATIENCE = Duration.ofSeconds(20);
    private static final int ANSWER_MOST = 64 * 1024;

    RegistryLogins(Path file) {
        this(file, Optional.ofNullable(System.getenv("PATH")).orElse("/usr/bin:/bin"));
    }

    /// @param token for the engine; empty: the registry is asked as anybody may
    /// @param gap   why there is none although there should be
    record Login(Optional<String> token, Optional<String> gap) {
        static final Login NONE = new Login(Optional.empty(), Optional.empty());
    }

    /// @throws IOException when the file can't be read
    Login of(String image) throws IOException {
        String registry = registry(image);
        JsonNode all = DockerApi.JSON.readTree(read());
        String helper = all.path("credHelpers")
                .path(registry)
                .asText(all.path("credsStore").asText());
        try {
            JsonNode kept = kept(all.path("auths"), registry);
            if (!helper.isEmpty() && !isLogin(kept)) kept = ask(helper, registry);
            return isLogin(kept) ? new Login(Optional.of(token(kept, registry)), Optional.empty()) : Login.NONE;
        } catch (IOException | IllegalArgumentException none) {
            return new Login(
                    Optional.empty(),
                    Optional.of("could not get the credentials for the registry " + registry + " from " + file + ": "
                            + none.getMessage()));
        }
    }

    private static String registry(String image) {
        int slash = image.indexOf('/');
        String first = slash < 0 ? "" : image.substring(0, slash);
        boolean isNamed = first.contains(".") || first.contains(":") || first.equals("localhost");
        return !isNamed || NAMES_OF_HUB.contains(first) ? HUB : first;
    }

    private byte[] read() throws IOException {
        try {
            return Files.readAllBytes(file);
        } catch (IOException unreadable) {
            throw new IOException(
                    "could not read the registry credentials (" + unreadable
                            + "); set node.docker.login to a file that Carrel's system user can read",
                    unreadable);
        }
    }

    /// Older files have a registry's whole address for its name.
    private static JsonNode kept(JsonNode auths, String registry) {
        if (auths.has(registry)) return auths.path(registry);
        return auths.properties().stream()
                .filter(entry -> entry.getKey()
                        .replaceFirst("^https?://", "")
                        .replaceFirst("/.*", "")
                        .equals(registry))
                .map(Map.Entry::getValue)
                .findFirst()
                .orElse(MissingNode.getInstance());
    }

    private static boolean isLogin(JsonNode kept) {
        return Stream.of("auth", "identitytoken", "password")
                .anyMatch(name -> !kept.path(name).asText().isEmpty());
    }

    private static String token(JsonNode kept, String registry) throws IOException {
        String name = kept.path("username").asText();
        String password = kept.path("password").asText();
        String auth = kept.path("auth").asText();
        if (!auth.isEmpty()) {
            String[] pair = new String(Base64.getDecoder().decode(auth), StandardCharsets.UTF_8).split(":", 2);
            if (pair.length < 2)
                throw new IOException("the 'auth' value in the registry credentials is not in the form NAME:PASSWORD");
            name = pair[0];
            password = pair[1];
        }
        ObjectNode token =
                DockerApi.JSON.createObjectNode().put("username", name).put("serveraddress", registry);
        String instead = kept.path("identitytoken").asText();
        if (instead.isEmpty()) token.put("password", password);
        else token.put("identitytoken", instead);
        return Base64.getUrlEncoder().encodeToString(DockerApi.JSON.writeValueAsBytes(token));
    }

    private static void tell(Process process, String registry) {
        try (OutputStream question = process.getOutputStream()) {
            question.write(registry.getBytes(StandardCharsets.UTF_8));
        } catch (IOException deaf) {
            // it has ended already, and its answer says why
        }
    }

    /// `docker-credential-NAME get`, with the registry on its standard input.
    private JsonNode ask(String helper, String registry) throws IOException {
        if (!HELPER.matcher(helper).matches()) throw new IOException("the name of the credential helper is invalid");
        String name = "docker-credential-" + helper;
        Path program = Stream.of(programs.split(File.pathSeparator))
                .map(directory -> Path.of(directory, name))
                .filter(Files::isExecutable)
                .findFirst()
                .orElseThrow(() ->
                        new IOException(name + " (the registry credential helper) is not installed on this node"));
        Process process = new ProcessBuilder(program.toString(), "get")
                .redirectError(ProcessBuilder.Redirect.DISCARD) // what went wrong is said where the answer would be
                .start();
        try (InputStream answer = process.getInputStream()) {
            process.onExit()
                    .orTimeout(PATIENCE.toMillis(), TimeUnit.MILLISECONDS)
                    .exceptionally(late -> {
                        process.destroyForcibly(); // which ends the reading too
                        return process;
                    });
            tell(process, registry);
            String said = new String(answer.readNBytes(ANSWER_MOST), StandardCharsets.UTF_8).strip();
            if (!process.waitFor(PATIENCE)) throw new IOException(name + " timed out");
            if (process.exitValue() != 0) throw new IOException(name + " failed: " + said);
            JsonNode told = DockerApi.JSON.readTree(said);
            String secret = told.path("Secret").asText();
            boolean isToken = told.path("Username").asText().equals(TOKEN);
            return DockerApi.JSON
                    .createObjectNode()
                    .put("username", told.path("Username").asText())
                    .put(isToken ? "identitytoken" : "password", secret);
        } catch (JsonProcessingException odd) { // whose message may hold the secret
            throw new IOException(name + " returned no valid credentials");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while waiting for " + name, e);
        } finally {
            process.destroyForcibly();
        }
    }
}
