package org.carrel;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.constantpool.ClassEntry;
import java.lang.classfile.constantpool.MethodRefEntry;
import java.lang.classfile.constantpool.Utf8Entry;
import java.lang.constant.ClassDesc;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Enforces the architecture rules on the compiled classes, so that the code stays consistent with the diagram in
/// ARCHITECTURE.md.
class ArchitectureTest {
    /// Maps each top-level package to the other top-level packages that it may use.
    private static final Map<String, Set<String>> ALLOWED_DEPENDENCIES = Map.ofEntries(
            Map.entry("domain", Set.of()),
            Map.entry("file", Set.of()),
            Map.entry("age", Set.of()),
            Map.entry("simulate", Set.of("domain")),
            Map.entry("api", Set.of("domain")),
            Map.entry("http", Set.of("domain")),
            Map.entry("outbound", Set.of("file", "api")),
            Map.entry("port", Set.of("domain", "api", "http")),
            Map.entry("store", Set.of("file", "domain", "api", "port")),
            Map.entry(
                    "legacy",
                    Set.of(
                            "file", "domain", "api", "port", "store", "trust", "auth", "home", "notice", "course",
                            "publish", "pool")),
            Map.entry("trust", Set.of("store", "file", "domain")),
            Map.entry("door", Set.of("file", "domain", "api", "http", "port", "trust")),
            Map.entry("remote", Set.of("store", "legacy", "domain", "api", "http", "port", "trust", "door")),
            Map.entry("launch", Set.of("file", "domain", "api", "http", "port")),
            Map.entry("kind", Set.of("domain", "api", "http", "port", "launch")),
            Map.entry("auth", Set.of("outbound", "store", "file", "domain", "api", "http", "port", "config")),
            Map.entry("telemetry", Set.of("domain", "api", "http", "port")),
            Map.entry("ledger", Set.of("file", "domain", "api", "http", "port")),
            Map.entry("config", Set.of("bundle", "file", "age", "domain", "trust", "api", "http", "port")),
            Map.entry("cluster", Set.of("file", "domain", "api", "http", "port", "config")),
            Map.entry(
                    "agent", Set.of("file", "domain", "api", "http", "port", "launch", "kind", "telemetry", "config")),
            Map.entry(
                    "gateway", Set.of("domain", "api", "http", "port", "trust", "door", "auth", "telemetry", "config")),
            Map.entry("front", Set.of("domain", "port", "trust", "door")),
            Map.entry(
                    "rest", Set.of("store", "domain", "api", "http", "port", "auth", "course", "telemetry", "config")),
            Map.entry(
                    "page",
                    Set.of("store", "file", "domain", "api", "http", "port", "auth", "telemetry", "config", "rest")),
            Map.entry("compat", Set.of("domain", "api", "http", "port")),
            Map.entry("placement", Set.of("store", "domain", "http", "port")),
            Map.entry("home", Set.of("store", "file", "domain", "http", "port")),
            Map.entry("pool", Set.of("store", "file", "domain", "port", "launch")),
            Map.entry("notify", Set.of("outbound", "config", "domain", "api", "port")),
            Map.entry("notice", Set.of("store", "file", "domain", "api", "port")),
            Map.entry("course", Set.of("store", "file", "domain", "api", "port")),
            Map.entry(
                    "publish", Set.of("bundle", "store", "file", "domain", "api", "http", "port", "launch", "config")),
            Map.entry("mail", Set.of("outbound", "api", "file", "domain", "config")),
            Map.entry("backup", Set.of("file", "domain", "age", "api", "port")),
            Map.entry("bundle", Set.of("api")),
            Map.entry("cli", Set.of("bundle", "outbound", "file", "api", "age", "backup")),
            Map.entry("hello", Set.of()),
            Map.entry(
                    "server",
                    Set.of(
                            "store",
                            "legacy",
                            "domain",
                            "file",
                            "age",
                            "backup",
                            "api",
                            "http",
                            "port",
                            "trust",
                            "door",
                            "remote",
                            "launch",
                            "kind",
                            "auth",
                            "telemetry",
                            "config",
                            "ledger",
                            "notice",
                            "course",
                            "publish",
                            "notify",
                            "mail",
                            "cluster",
                            "agent",
                            "placement",
                            "home",
                            "pool",
                            "gateway",
                            "front",
                            "rest",
                            "page",
                            "compat")),
            Map.entry(
                    "command",
                    Set.of(
                            "store",
                            "legacy",
                            "domain",
                            "file",
                            "age",
                            "backup",
                            "api",
                            "http",
                            "port",
                            "trust",
                            "door",
                            "launch",
                            "kind",
                            "auth",
                            "telemetry",
                            "config",
                            "cluster",
                            "agent",
                            "pool",
                            "gateway",
                            "simulate",
                            "cli",
                            "server")),
            Map.entry("main", Set.of("cli", "command", "server")));

    /// The packages whose subpackages are plug-ins: launchers and compatibility APIs. Plug-ins must not import each
    /// other, so that each can be removed separately.
    private static final List<String> PLUG_IN_PACKAGES = List.of("launch", "compat");

    private static final Pattern CARREL_PACKAGE = Pattern.compile("org/carrel/([a-z]+)/(?:([a-z0-9]+)/)?");

    /// The name prefixes of the classes that the domain package must not use.
    private static final List<String> FORBIDDEN_IN_DOMAIN = List.of(
            "java/io/",
            "java/nio/",
            "java/net/",
            "java/util/concurrent/",
            "java/lang/Thread",
            "java/lang/Process",
            "io/netty/",
            "java/util/Random",
            "java/security/SecureRandom",
            "java/time/Clock",
            "java/time/InstantSource",
            "org/slf4j/");

    private static final Set<String> FORBIDDEN_CALLS_IN_DOMAIN = Set.of(
            "java/time/Instant.now",
            "java/lang/System.nanoTime",
            "java/lang/System.currentTimeMillis",
            "java/util/UUID.randomUUID",
            "java/lang/Math.random");

    @Test
    void every_package_uses_only_its_allowed_dependencies() throws IOException {
        List<String> violations = new ArrayList<>();
        for (ClassModel model : classes()) {
            String packageName = topLevelPackageOf(model.thisClass().asInternalName());
            for (String used : usedTopLevelPackages(model))
                if (!used.equals(packageName)
                        && !ALLOWED_DEPENDENCIES
                                .getOrDefault(packageName, Set.of())
                                .contains(used))
                    violations.add(model.thisClass().asInternalName() + " uses " + used);
        }
        assertThat(violations).isEmpty();
    }

    @Test
    void every_package_is_listed_in_the_dependency_table() throws IOException {
        Set<String> packages = new TreeSet<>();
        for (ClassModel model : classes())
            packages.add(topLevelPackageOf(model.thisClass().asInternalName()));
        assertThat(ALLOWED_DEPENDENCIES.keySet()).containsAll(packages);
    }

    @Test
    void the_domain_uses_no_clocks_threads_files_or_sockets() throws IOException {
        List<String> found = new ArrayList<>();
        for (ClassModel model : classes()) {
            String name = model.thisClass().asInternalName();
            if (!topLevelPackageOf(name).equals("domain")) continue;
            for (String used : usedTypes(model))
                for (String forbidden : FORBIDDEN_IN_DOMAIN)
                    if (used.startsWith(forbidden)) found.add(name + " uses " + used);
            model.constantPool().forEach(entry -> {
                if (entry instanceof MethodRefEntry ref) {
                    String call =
                            ref.owner().asInternalName() + "." + ref.name().stringValue();
                    if (FORBIDDEN_CALLS_IN_DOMAIN.contains(call)) found.add(name + " calls " + call);
                }
            });
        }
        assertThat(found).isEmpty();
    }

    @Test
    void plug_ins_do_not_depend_on_each_other() throws IOException {
        List<String> found = new ArrayList<>();
        for (ClassModel model : classes()) {
            String name = model.thisClass().asInternalName();
            Matcher own = CARREL_PACKAGE.matcher(name);
            if (!own.find() || own.group(2) == null || !PLUG_IN_PACKAGES.contains(own.group(1))) continue;
            for (String used : usedTypes(model)) {
                Matcher other = CARREL_PACKAGE.matcher(used);
                if (other.find()
                        && own.group(1).equals(other.group(1))
                        && other.group(2) != null
                        && !own.group(2).equals(other.group(2))) found.add(name + " uses " + used);
            }
        }
        assertThat(found).isEmpty();
    }

    @Test
    void packages_have_no_dependency_cycles() throws IOException {
        Map<String, Set<String>> uses = new TreeMap<>();
        for (ClassModel model : classes()) {
            String own = packageOf(model.thisClass().asInternalName());
            Set<String> used = uses.computeIfAbsent(own, name -> new TreeSet<>());
            for (String type : usedTypes(model))
                if (type.startsWith("org/carrel/") && !packageOf(type).equals(own)) used.add(packageOf(type));
        }
        assertThat(findCycles(uses)).isEmpty();
    }

    /// Without cycles, a reader can follow a request through the gateway in one direction, file by file.
    @Test
    void gateway_classes_have_no_dependency_cycles() throws IOException {
        Map<String, Set<String>> uses = new TreeMap<>();
        for (ClassModel model : classes()) {
            String own = topLevelClassOf(model.thisClass().asInternalName());
            if (!topLevelPackageOf(own).equals("gateway")) continue;
            Set<String> used = uses.computeIfAbsent(own, name -> new TreeSet<>());
            for (String type : usedTypes(model))
                if (topLevelPackageOf(type).equals("gateway")
                        && !topLevelClassOf(type).equals(own)) used.add(topLevelClassOf(type));
        }
        assertThat(findCycles(uses)).isEmpty();
    }

    @Test
    void class_names_are_unique() throws IOException {
        Map<String, List<String>> byName = new TreeMap<>();
        for (ClassModel model : classes()) {
            String type = model.thisClass().asInternalName();
            String name = type.substring(type.lastIndexOf('/') + 1);
            if (!name.contains("$") && !name.equals("package-info"))
                byName.computeIfAbsent(name, same -> new ArrayList<>()).add(type);
        }
        assertThat(byName.values()).allSatisfy(types -> assertThat(types).hasSize(1));
    }

    @Test
    void no_class_uses_java_serialization() throws IOException {
        List<String> found = new ArrayList<>();
        for (ClassModel model : classes())
            for (String used : usedTypes(model))
                if (used.equals("java/io/ObjectInputStream") || used.equals("java/io/ObjectOutputStream"))
                    found.add(model.thisClass().asInternalName());
        assertThat(found).isEmpty();
    }

    /// Finds dependency cycles by repeatedly removing the entries that have no dependencies or no dependents.
    /// Returns the remaining entries.
    private static Set<String> findCycles(Map<String, Set<String>> uses) {
        Set<String> left = new TreeSet<>(uses.keySet());
        while (left.removeIf(one -> uses.get(one).stream().noneMatch(left::contains)
                || left.stream().noneMatch(other -> uses.get(other).contains(one)))) {}
        return left;
    }

    /// Returns the name of the top-level class that is or contains the given class.
    private static String topLevelClassOf(String internalName) {
        return internalName.replaceFirst("\\$.*", "");
    }

    private static String packageOf(String internalName) {
        return internalName.substring(0, internalName.lastIndexOf('/'));
    }

    private static List<ClassModel> classes() throws IOException {
        List<ClassModel> models = new ArrayList<>();
        try (Stream<Path> files = Files.walk(Path.of("target/classes/org/carrel"))) {
            for (Path file :
                    files.filter(path -> path.toString().endsWith(".class")).toList())
                models.add(ClassFile.of().parse(file));
        }
        assertThat(models).as("compiled classes").hasSizeGreaterThan(30);
        return models;
    }

    private static String topLevelPackageOf(String internalName) {
        Matcher matcher = CARREL_PACKAGE.matcher(internalName);
        return matcher.find() ? matcher.group(1) : "";
    }

    private static Set<String> usedTopLevelPackages(ClassModel model) {
        Set<String> packages = new TreeSet<>();
        for (String used : usedTypes(model)) {
            String packageName = topLevelPackageOf(used);
            if (!packageName.isEmpty()) packages.add(packageName);
        }
        return packages;
    }

    /// Returns every class named in the constant pool, including those in descriptors and signatures.
    private static Set<String> usedTypes(ClassModel model) {
        Set<String> types = new TreeSet<>();
        model.constantPool().forEach(entry -> {
            if (entry instanceof ClassEntry type) types.add(elementOf(type));
            if (entry instanceof Utf8Entry text) {
                Matcher inDescriptor = Pattern.compile("L([A-Za-z0-9_/$]+);?").matcher(text.stringValue());
                if (text.stringValue().startsWith("(") || text.stringValue().startsWith("L"))
                    while (inDescriptor.find()) types.add(inDescriptor.group(1));
            }
        });
        return types;
    }

    private static String elementOf(ClassEntry type) {
        ClassDesc description = type.asSymbol();
        while (description.isArray()) description = description.componentType();
        String text = description.descriptorString();
        return description.isPrimitive() ? text : text.substring(1, text.length() - 1);
    }
}
