import com.fasterxml.jackson.core.util.DefaultIndenter;
import com.fasterxml.jackson.core.util.DefaultPrettyPrinter;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.apache.commons.codec.digest.DigestUtils;

/// Writes the SBOM and the third-party notices of a release. Maven's SBOM describes the libraries as they were
/// published. This program compares it with the jars that are shipped, and adds what is inside them.
///
///     java -cp 'RELEASE/program/lib/*' Inventory.java MAVEN_SBOM THIS_DIRECTORY RELEASE
final class Inventory {
    /// The standard texts of these licenses are enough, without a copyright line.
    private static final Set<String> SELF_CONTAINED = Set.of("Apache-2.0", "MIT-0");

    private static final Pattern CLASSIFIER = Pattern.compile("classifier=([^&]+)");

    static void main(String[] args) throws IOException {
        ObjectMapper json = new ObjectMapper();
        JsonNode bom = json.readTree(Path.of(args[0]).toFile());
        List<Credit> credits = Credit.readAll(Path.of(args[1], "credits.txt"));
        Path release = Path.of(args[2]);
        List<Path> unlisted = findJars(release.resolve("program/lib"));
        Notices notices = new Notices(bom, Attribution.readAll(Path.of(args[1], "attributions.txt")));
        for (JsonNode component : bom.get("components")) {
            ObjectNode library = (ObjectNode) component;
            Path file = takeJar(library, unlisted);
            String location = release.relativize(file).toString();
            Jar jar = Jar.read(file);
            String digest = DigestUtils.sha256Hex(Files.readAllBytes(file));
            library.putArray("hashes").addObject().put("alg", "SHA-256").put("content", digest);
            library.putObject("evidence").putArray("occurrences").addObject().put("location", location);
            addCredits(library, jar, credits);
            notices.add(location, library, jar);
        }
        require(unlisted.isEmpty(), "Maven does not list " + unlisted);
        require(notices.unusedPatterns().isEmpty(), "no library matches " + notices.unusedPatterns());

        String introduction = Files.readString(Path.of(args[1], "introduction.txt"));
        Files.writeString(release.resolve("THIRD-PARTY-NOTICES.txt"), introduction + notices.text());
        bom.findValues("license").forEach(license -> ((ObjectNode) license).remove("text"));
        json.writer(new DefaultPrettyPrinter().withArrayIndenter(new DefaultIndenter()))
                .writeValue(release.resolve("sbom.cdx.json").toFile(), bom);
    }

    private static List<Path> findJars(Path directory) throws IOException {
        try (var files = Files.walk(directory)) {
            return new ArrayList<>(files.filter(Files::isRegularFile).toList());
        }
    }

    /// Removes the library's jar from the list. The repacked jars of Bouncy Castle have no version in their names.
    private static Path takeJar(JsonNode library, List<Path> jars) {
        String name = library.get("name").asText();
        var classifier = CLASSIFIER.matcher(library.get("purl").asText());
        String suffix = "-" + library.get("version").asText() + (classifier.find() ? "-" + classifier.group(1) : "");
        List<Path> found = jars.stream()
                .filter(jar -> jar.endsWith(name + suffix + ".jar") || jar.endsWith(name + ".jar"))
                .toList();
        require(found.size() == 1, "expected one jar of " + name + ", but found " + found);
        jars.removeAll(found);
        return found.getFirst();
    }

    private static void addCredits(ObjectNode library, Jar jar, List<Credit> all) {
        String name = library.get("name").asText();
        List<Credit> credits = all.stream().filter(it -> it.library().equals(name)).toList();
        require(!library.path("licenses").isEmpty(), name + " declares no license");
        if (credits.isEmpty()) {
            require(!jar.hasNativeOrShadedCode(), name + " has native or shaded code; list it in credits.txt");
            String license = library.at("/licenses/0/license/id").asText();
            require(
                    !jar.legalFiles().isEmpty() || SELF_CONTAINED.contains(license),
                    name + " has no copyright notice; add it to credits.txt");
        }
        for (Credit credit : credits) {
            if (credit.project().equals(name)) library.put("copyright", credit.holder());
            else describe(library.withArrayProperty("components").addObject(), credit, jar);
        }
    }

    private static void describe(ObjectNode part, Credit credit, Jar jar) {
        part.put("type", "library").put("name", credit.project());
        ObjectNode license = part.putArray("licenses").addObject().putObject("license");
        license.put(credit.license().equals(Credit.PUBLIC_DOMAIN) ? "name" : "id", credit.license());
        if (!credit.holder().isEmpty()) part.put("copyright", credit.holder());
        if (credit.purl().isEmpty()) return;
        var version = jar.findVersion(credit.versionPattern());
        require(version.isPresent(), credit.library() + " has no version of " + credit.project() + "; fix credits.txt");
        part.put("version", version.get()).put("purl", credit.purl() + "@" + version.get());
    }

    static void require(boolean condition, String problem) {
        if (condition) return;
        System.err.println("carrel: could not write the third-party notices (src/build/notices): " + problem);
        System.exit(1);
    }
}
