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
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/// Enforces the architecture rules on the compiled classes, so that the code stays consistent with the diagram in
/// ARCHITECTURE.md.
class ArchitectureTest {
    /// Lists each component of the core, and the components that it may use. A component includes those of its
    /// subpackages that are not listed themselves. `server` connects the components, and may use all of them.
    private static final Map<String, List<String>> CORE = """
        domain:
        base: domain
        auth/identity: domain base
        config/catalog: domain
        api: domain base
        cluster/view: domain base
        session: domain base auth/identity api cluster/view cluster
        cluster: domain base api cluster/view
        cluster/content: domain base cluster/trust cluster/view cluster
        cluster/store: domain base
        cluster/trust: domain base cluster/store
        config: SHARED cluster/trust
        auth: SHARED cluster/store config
        peer:
        peer/membership: SHARED config
        peer/transport: SHARED cluster/trust
        peer/legacy: SHARED cluster/store cluster/trust auth
        peer/rpc: SHARED cluster/content cluster/store cluster/trust peer/transport peer/legacy
        launch: SHARED
        launch/protocol: domain base launch
        launch/root: domain base launch launch/inside launch/protocol
        launch/admin: domain base launch launch/protocol launch/root
        launch/process: SHARED launch launch/inside launch/protocol launch/root
        launch/docker: SHARED launch
        launch/inside:
        launch/engine: SHARED launch launch/inside cluster/trust
        session/kind: SHARED launch
        session/agent: SHARED config launch session/kind
        session/history: SHARED
        session/placement: SHARED cluster/store
        gateway: SHARED auth cluster/trust peer/transport
        web/rest: SHARED auth cluster/store
        web/page: SHARED auth cluster/store web/rest
        cli: domain base api
        cli/conversion: domain base auth cli
        """.replace(
                    "SHARED", "domain base auth/identity config/catalog api cluster/view session cluster")
            .lines()
            .map(line -> List.of(line.split(":? |:")))
            .collect(Collectors.toMap(List::getFirst, Function.identity()));

    private static final String ROOT = "org/carrel/";
    private static final Pattern FEATURE = Pattern.compile("feature/([a-z]+)/");
    private static final Pattern COMPATIBILITY_API = Pattern.compile("feature/compat/([a-z]+)/");
    private static final Pattern CARREL_PACKAGE = Pattern.compile("org/carrel/([a-z]+)/");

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

    private static final Pattern TYPE_IN_DESCRIPTOR = Pattern.compile("L([A-Za-z0-9_/$]+);?");
    private static final Map<String, Pattern> PATTERNS = new HashMap<>();

    /// The compiled classes, each with the types that it uses.
    private static final Map<ClassModel, Set<String>> CLASSES = new LinkedHashMap<>();

    @BeforeAll
    static void parseClasses() throws IOException {
        try (Stream<Path> files = Files.walk(Path.of("target/classes/org/carrel"))) {
            for (Path file :
                    files.filter(path -> path.toString().endsWith(".class")).toList()) {
                ClassModel model = ClassFile.of().parse(file);
                CLASSES.put(model, usedTypes(model));
            }
        }
        assertThat(CLASSES.size()).as("compiled classes").isGreaterThan(30);
    }

    @AfterAll
    static void releaseClasses() {
        CLASSES.clear();
    }

    @Test
    void top_level_packages_depend_on_each_other_in_one_direction() {
        assertThat(findCycles(topLevelDependencies())).isEmpty();
    }

    @Test
    void the_diagram_has_a_path_for_every_dependency_and_no_other_arrows() throws IOException {
        Map<String, Set<String>> arrows = arrowsOfDiagram();
        Map<String, Set<String>> uses = topLevelDependencies();
        assertThat(arrows.keySet()).isEqualTo(uses.keySet());
        uses.forEach((from, used) -> {
            assertThat(arrows.get(from)).as("the arrows from %s", from).isSubsetOf(used);
            assertThat(used)
                    .as("what %s uses", from)
                    .isSubsetOf(reachable(arrows, from).distinct().toList());
        });
    }

    @Test
    void each_core_component_uses_only_its_allowed_dependencies() {
        assertNoDependency((from, to) -> !matches(from, "(server|feature|tools|main)/.*")
                && !CORE.getOrDefault(componentOf(from), List.of()).contains(componentOf(to)));
    }

    @Test
    void only_the_list_of_features_imports_a_feature() {
        assertNoDependency((from, to) ->
                to.startsWith("feature/") && !from.startsWith("feature/") && !from.equals("main/Features"));
    }

    @Test
    void features_meet_only_through_their_api_packages() {
        assertNoDependency((from, to) -> areSiblings(FEATURE, from, to) && !matches(to, "feature/[a-z]+/api/.*"));
    }

    /// The scenario `feature-removal` builds Carrel without each of these.
    @Test
    void no_feature_needs_a_removable_feature() {
        assertNoDependency((from, to) -> areSiblings(FEATURE, from, to)
                && matches(to, "feature/(branches|courses|environments|folders|notices|pools)/.*"));
    }

    @Test
    void folders_do_not_need_publishing() {
        assertNoDependency((from, to) -> from.startsWith("feature/folders/") && to.startsWith("feature/publishing/"));
    }

    @Test
    void compatibility_apis_do_not_depend_on_each_other() {
        assertNoDependency((from, to) -> areSiblings(COMPATIBILITY_API, from, to));
    }

    @Test
    void only_the_entry_point_imports_tools() {
        assertNoDependency((from, to) -> matches(to, "(tools|main)/.*") && !matches(from, "(tools|main)/.*"));
    }

    @Test
    void simulators_use_only_pure_code() {
        assertNoDependency((from, to) -> from.contains("/simulator/")
                && !from.contains("Command")
                && !matches(to, "(domain|base/simulation|.*/(model|api|simulator))/.*"));
    }

    @Test
    void the_domain_and_the_models_of_features_use_no_clocks_threads_files_or_sockets() {
        List<String> found = new ArrayList<>();
        for (ClassModel model : CLASSES.keySet()) {
            String name = model.thisClass().asInternalName();
            if (!topLevelPackageOf(name).equals("domain") && !name.contains("/model/")) continue;
            for (String used : CLASSES.get(model))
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
    void models_use_only_pure_code() {
        assertNoDependency(
                (from, to) -> from.contains("/model/") && !matches(to, "(domain|feature/[a-z]+/(model|api))/.*"));
    }

    @Test
    void packages_have_no_dependency_cycles() {
        Map<String, Set<String>> uses = new TreeMap<>();
        for (ClassModel model : CLASSES.keySet()) {
            String own = packageOf(model.thisClass().asInternalName());
            Set<String> used = uses.computeIfAbsent(own, name -> new TreeSet<>());
            for (String type : CLASSES.get(model))
                if (type.startsWith("org/carrel/") && !packageOf(type).equals(own)) used.add(packageOf(type));
        }
        assertThat(findCycles(uses)).isEmpty();
    }

    /// Without cycles, a reader can follow a request through the gateway in one direction, file by file.
    @Test
    void gateway_classes_have_no_dependency_cycles() {
        Map<String, Set<String>> uses = new TreeMap<>();
        for (ClassModel model : CLASSES.keySet()) {
            String own = topLevelClassOf(model.thisClass().asInternalName());
            if (!topLevelPackageOf(own).equals("gateway")) continue;
            Set<String> used = uses.computeIfAbsent(own, name -> new TreeSet<>());
            for (String type : CLASSES.get(model))
                if (topLevelPackageOf(type).equals("gateway")
                        && !topLevelClassOf(type).equals(own)) used.add(topLevelClassOf(type));
        }
        assertThat(findCycles(uses)).isEmpty();
    }

    /// Work that repeats in the background must be a `Loop` (ADR 104). The rule omits two programs that are no nodes:
    /// the built-in app, and the helper in a pod or job, which cannot use `base`.
    @Test
    void only_the_listed_methods_repeat_background_work_without_a_loop() {
        List<String> exceptions = """
            Loop.run: is the loop itself
            GatewayWorker.startTicking Fronts.startEventLoops: must run on Netty's threads, and use LoopGuard
            Membership.runLoop: must leave the cluster on its own thread without an interrupt, and uses LoopGuard
            QapWebSocketCodec.handlerAdded: pings one connection on Netty's thread, and closes it after an exception
            TicklessScheduler.<init> TicklessScheduler.schedule: implement Pekko's scheduler
            PamMain.<init>: has only single deadlines, in a root process without a logging library
            Placement.run ReadinessWait.probe StartRecorder.follow: end with the start of one session
            SessionShutdown.forget EngineCleaner.remove TransferQueue.run: end with one removal or transfer
            SupervisedNode.stopWithSessions: ends with the stop of one demo node, or at a deadline
            InvitationBatchMailer.sendUntil: ends with one request's emails, or at a deadline
            RetiredGateway.run: drains a gateway until a deadline, after which the gateway closes
            """.lines().toList();
        List<ClassModel> checked = CLASSES.keySet().stream()
                .filter(type -> !type.thisClass().asInternalName().matches(".*/(tools/hello|launch/inside)/.*"))
                .toList();
        assertThat(exceptions).allMatch(line -> line.matches("[^:]+: .{10,}"), "has a reason");
        assertThat(HandwrittenLoops.in(checked))
                .containsExactlyInAnyOrderElementsOf(exceptions.stream()
                        .flatMap(line -> Stream.of(line.split(":")[0].split(" ")))
                        .toList());
    }

    @Test
    void only_one_class_starts_other_programs() {
        Map<String, String> reasons = Map.of(
                "ChildProgram", "is the one way to start a program (ADR 103)",
                "ChildApp", "starts the app in a pod or job, with only the JDK",
                "AppProcesses", "signals the app in a pod or job, with only the JDK");
        assertThat(callersOf("java/lang/(ProcessBuilder[.].*|Runtime[.]exec)")).hasSameElementsAs(reasons.keySet());
    }

    @Test
    void only_the_listed_classes_start_a_program_without_a_deadline() {
        Map<String, String> reasons = Map.of(
                "ChildProgram", "adds the deadline",
                "Spawn", "starts sessions, which outlive Carrel",
                "StarterProcess", "starts a helper that runs as long as Carrel",
                "PamProcess", "starts a helper that runs as long as Carrel",
                "UserProgram", "streams files of any size, and ends the program when the transfer ends",
                "LocalCgroupWriter", "must not kill its script, which restores a session's limits",
                "UpgradeCommand", "starts the next Carrel",
                "SupervisedNode", "starts the demo's other nodes",
                "CrashRecoveryDemo", "starts a node",
                "InsideTraining", "talks to the program while it runs");
        assertThat(callersOf(".*/ChildProgram[.]start")).hasSameElementsAs(reasons.keySet());
    }

    /// Returns the simple names of the top-level classes that call a method.
    /// @param method a pattern for names such as `java/lang/Runtime.exec`
    private static Set<String> callersOf(String method) {
        Predicate<String> isMethod = Pattern.compile(method).asMatchPredicate();
        Set<String> callers = new TreeSet<>();
        for (ClassModel model : CLASSES.keySet())
            for (var entry : model.constantPool())
                if (entry instanceof MethodRefEntry call
                        && isMethod.test(call.owner().asInternalName() + "."
                                + call.name().stringValue()))
                    callers.add(topLevelClassOf(model.thisClass().asSymbol().displayName()));
        return callers;
    }

    @Test
    void class_names_are_unique() {
        Map<String, List<String>> byName = new TreeMap<>();
        for (ClassModel model : CLASSES.keySet()) {
            String type = model.thisClass().asInternalName();
            String name = type.substring(type.lastIndexOf('/') + 1);
            if (!name.contains("$") && !name.equals("package-info"))
                byName.computeIfAbsent(name, same -> new ArrayList<>()).add(type);
        }
        assertThat(byName.values()).allSatisfy(types -> assertThat(types).hasSize(1));
    }

    @Test
    void no_class_uses_java_serialization() {
        List<String> found = new ArrayList<>();
        for (ClassModel model : CLASSES.keySet())
            for (String used : CLASSES.get(model))
                if (used.equals("java/io/ObjectInputStream") || used.equals("java/io/ObjectOutputStream"))
                    found.add(model.thisClass().asInternalName());
        assertThat(found).isEmpty();
    }

    private static Map<String, Set<String>> topLevelDependencies() {
        Map<String, Set<String>> uses = new TreeMap<>();
        for (ClassModel model : CLASSES.keySet()) {
            String own = topLevelPackageOf(model.thisClass().asInternalName());
            Set<String> used = uses.computeIfAbsent(own, _ -> new TreeSet<>());
            CLASSES.get(model).forEach(type -> used.add(topLevelPackageOf(type)));
            used.removeAll(List.of(own, ""));
        }
        return uses;
    }

    /// Reads Mermaid lines such as `a & b --> c --> d`.
    private static Map<String, Set<String>> arrowsOfDiagram() throws IOException {
        Map<String, Set<String>> arrows = new TreeMap<>();
        for (String line : Files.readAllLines(Path.of("ARCHITECTURE.md"))) {
            if (!line.contains(" --> ")) continue;
            List<String> targets = List.of();
            for (String step : List.of(line.strip().split(" --> ")).reversed()) {
                List<String> names = List.of(step.split(" & "));
                for (String name : names)
                    arrows.computeIfAbsent(name, _ -> new TreeSet<>()).addAll(targets);
                targets = names;
            }
        }
        return arrows;
    }

    private static Stream<String> reachable(Map<String, Set<String>> arrows, String from) {
        return arrows.get(from).stream().flatMap(to -> Stream.concat(Stream.of(to), reachable(arrows, to)));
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
        int nested = internalName.indexOf('$');
        return nested < 0 ? internalName : internalName.substring(0, nested);
    }

    private static String packageOf(String internalName) {
        return internalName.substring(0, internalName.lastIndexOf('/'));
    }

    private static String topLevelPackageOf(String internalName) {
        Matcher matcher = CARREL_PACKAGE.matcher(internalName);
        return matcher.find() ? matcher.group(1) : "";
    }

    /// @param isForbidden receives two class names, such as `session/agent/Agent` and `launch/Launcher`
    private static void assertNoDependency(BiPredicate<String, String> isForbidden) {
        List<String> found = new ArrayList<>();
        for (ClassModel model : CLASSES.keySet()) {
            String from = model.thisClass().asInternalName().substring(ROOT.length());
            for (String to : CLASSES.get(model))
                if (to.startsWith(ROOT) && isForbidden.test(from, to.substring(ROOT.length())))
                    found.add(from + " uses " + to);
        }
        assertThat(found).isEmpty();
    }

    /// Compiles each pattern once, because a rule is applied to every dependency of every class.
    private static boolean matches(String name, String pattern) {
        return PATTERNS.computeIfAbsent(pattern, Pattern::compile).matcher(name).matches();
    }

    private static String componentOf(String name) {
        return CORE.containsKey(name) || !name.contains("/") ? name : componentOf(packageOf(name));
    }

    private static boolean areSiblings(Pattern folder, String first, String second) {
        Matcher one = folder.matcher(first);
        Matcher other = folder.matcher(second);
        return one.lookingAt() && other.lookingAt() && !one.group(1).equals(other.group(1));
    }

    /// Returns every class named in the constant pool, including those in descriptors and signatures.
    static Set<String> usedTypes(ClassModel model) {
        Set<String> types = new TreeSet<>();
        model.constantPool().forEach(entry -> {
            if (entry instanceof ClassEntry type) types.add(elementOf(type));
            if (entry instanceof Utf8Entry text
                    && (text.stringValue().startsWith("(") || text.stringValue().startsWith("L"))) {
                Matcher inDescriptor = TYPE_IN_DESCRIPTOR.matcher(text.stringValue());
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
