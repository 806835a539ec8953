package org.carrel.launch.docker;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.carrel.base.child.ChildProgram;

/// Reads container registry credentials from a file in the format that `docker login` writes. An entry has a user name
/// and password, a token, or the name of a credential helper. Sources: docker login(1), "auths" and "Credential
/// helpers"; Engine API v1.41, "Authentication".
/// @param file the credentials file, which is read on every lookup
/// @param searchPath the colon-separated directories in which to search for credential helpers
record RegistryLogins(Path file, String searchPath, Duration helperTimeout) {
    private static final String HUB = "https://index.docker.io/v1/";
    private static final Set<String> NAMES_OF_HUB = Set.of("", "docker.io", "index.docker.io");
    private static final Pattern HELPER = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,60}");
    /// The user name with which a credential helper indicates that the secret is a token and not a password.
    private static final String TOKEN = "<token>";

    private static final Duration HELPER_TIMEOUT = Duration.ofSeconds(20);

    RegistryLogins(Path file) {
        this(file, Optional.ofNullable(System.getenv("PATH")).orElse("/usr/bin:/bin"), HELPER_TIMEOUT);
    }

    /// @param token the encoded credentials for the engine, or empty for anonymous access
    /// @param problem the reason why configured credentials could not be obtained
    record Login(Optional<String> token, Optional<String> problem) {
        static final Login NONE = new Login(Optional.empty(), Optional.empty());
    }

    /// @throws IOException if the file cannot be read
    Login of(String image) throws IOException {
        String registry = registry(image);
        JsonNode all = DockerApi.JSON.readTree(read());
        String helper = all.path("credHelpers")
                .path(registry)
                .asText(all.path("credsStore").asText());
        try {
            JsonNode credentials = findEntry(all.path("auths"), registry);
            if (!helper.isEmpty() && !hasCredentials(credentials)) credentials = runHelper(helper, registry);
            return hasCredentials(credentials)
                    ? new Login(Optional.of(token(credentials, registry)), Optional.empty())
                    : Login.NONE;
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

    /// Finds the stored entry for a registry. Older files use the registry's full URL as the key.
    private static JsonNode findEntry(JsonNode auths, String registry) {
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

    private static boolean hasCredentials(JsonNode credentials) {
        return Stream.of("auth", "identitytoken", "password")
                .anyMatch(name -> !credentials.path(name).asText().isEmpty());
    }

    private static String token(JsonNode credentials, String registry) throws IOException {
        String name = credentials.path("username").asText();
        String password = credentials.path("password").asText();
        String auth = credentials.path("auth").asText();
        if (!auth.isEmpty()) {
            String[] pair = new String(Base64.getDecoder().decode(auth), StandardCharsets.UTF_8).split(":", 2);
            if (pair.length < 2)
                throw new IOException("the 'auth' value in the registry credentials is not in the form NAME:PASSWORD");
            name = pair[0];
            password = pair[1];
        }
        ObjectNode token =
                DockerApi.JSON.createObjectNode().put("username", name).put("serveraddress", registry);
        String identityToken = credentials.path("identitytoken").asText();
        if (identityToken.isEmpty()) token.put("password", password);
        else token.put("identitytoken", identityToken);
        return Base64.getUrlEncoder().encodeToString(DockerApi.JSON.writeValueAsBytes(token));
    }

    /// Runs `docker-credential-NAME get` with the registry on its standard input.
    private JsonNode runHelper(String helper, String registry) throws IOException {
        if (!HELPER.matcher(helper).matches()) throw new IOException("the name of the credential helper is invalid");
        String name = "docker-credential-" + helper;
        Path program = Stream.of(searchPath.split(File.pathSeparator))
                .map(directory -> Path.of(directory, name))
                .filter(Files::isExecutable)
                .findFirst()
                .orElseThrow(() ->
                        new IOException(name + " (the registry credential helper) is not installed on this node"));
        ChildProgram.Result result = ChildProgram.of(List.of(program.toString(), "get"))
                .input(registry)
                .runAsIo(helperTimeout);
        String output = result.output().strip();
        // Helpers report errors on standard output.
        if (result.status() != 0) throw new IOException(name + " failed: " + output);
        try {
            JsonNode response = DockerApi.JSON.readTree(output);
            String secret = response.path("Secret").asText();
            boolean isToken = response.path("Username").asText().equals(TOKEN);
            return DockerApi.JSON
                    .createObjectNode()
                    .put("username", response.path("Username").asText())
                    .put(isToken ? "identitytoken" : "password", secret);
        } catch (JsonProcessingException invalid) {
            // The cause is dropped, because its message may contain the secret.
            throw new IOException(name + " returned no valid credentials");
        }
    }
}
