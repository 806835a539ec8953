package org.carrel;

import java.lang.classfile.Attributes;
import java.lang.classfile.ClassModel;
import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeModel;
import java.lang.classfile.Instruction;
import java.lang.classfile.MethodModel;
import java.lang.classfile.instruction.BranchInstruction;
import java.lang.classfile.instruction.InvokeDynamicInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.classfile.instruction.ReturnInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.DirectMethodHandleDesc;
import java.lang.reflect.AccessFlag;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Finds the methods that repeat background work without `Loop`, for [ArchitectureTest]. Such a method either creates
/// a scheduler, or schedules a repeating task, or waits inside a loop. The last kind counts if the method never
/// returns, or if it is the body of a thread or a task, or a `void` method to which such a body delegates.
///
/// An empty task does no work, and a method that receives one connection and closes it is no background work.
final class HandwrittenLoops {
    private static final Pattern SCHEDULES = Pattern.compile(
            "(Executors\\.new\\w*Scheduled\\w*|(ScheduledThreadPoolExecutor|java/util/Timer|HashedWheelTimer)\\.<init>"
                    + "|\\.scheduleAtFixedRate|\\.scheduleWithFixedDelay)\\(");
    private static final Pattern WAITS = Pattern.compile(
            "^java.*\\.(sleep|wait\\w*|timedWait|await\\w*|park\\w*|take\\w*|acquire\\w*|select)\\(|/TimeUnit;\\)|\\.accept\\(\\)");
    private static final Pattern TASK_TYPE = Pattern.compile("Runnable|Thread|Callable|Threads\\$Work");
    private static final List<String> CONNECTION_TYPES = List.of("SocketChannel", "BytePipe");

    /// The key of a method is its class, a dot, its name and its descriptor.
    private final Map<String, MethodModel> methods = new HashMap<>();

    private final Set<String> taskBodies = new HashSet<>();
    /// Remembers for each called method whether it matches `SCHEDULES`, because that search is slow.
    private final Map<String, Boolean> isScheduling = new HashMap<>();

    private HandwrittenLoops(List<ClassModel> classes) {
        for (ClassModel type : classes)
            for (MethodModel method : type.methods())
                methods.put(
                        type.thisClass().asInternalName() + "." + method.methodName() + method.methodType(), method);
        for (String method : methods.keySet()) {
            if (method.endsWith(".run()V")
                    && isTask(methods.get(method).parent().orElseThrow())) addTaskBody(method);
            tasksIn(codeOf(method)).forEach(this::addTaskBody);
        }
    }

    private static List<String> tasksIn(List<CodeElement> code) {
        List<String> tasks = new ArrayList<>();
        for (CodeElement element : code)
            if (element instanceof InvokeDynamicInstruction lambda
                    && TASK_TYPE
                            .matcher(lambda.typeSymbol().returnType().displayName())
                            .matches()
                    && lambda.bootstrapArgs().get(1) instanceof DirectMethodHandleDesc body)
                tasks.add(body.owner().descriptorString().replaceAll("^L|;$", "") + "." + body.methodName()
                        + body.lookupDescriptor());
        return tasks;
    }

    /// Returns names such as `Membership.runLoop`. A lambda has the name of the method that contains it.
    static Set<String> in(List<ClassModel> classes) {
        HandwrittenLoops loops = new HandwrittenLoops(classes);
        Set<String> found = new TreeSet<>();
        for (String method : loops.methods.keySet())
            if (loops.repeats(method))
                found.add(method.replaceFirst("\\(.*", "").replaceAll(".*/|lambda\\$|\\$\\d+$", ""));
        return found;
    }

    private static boolean isTask(ClassModel type) {
        return Stream.concat(type.interfaces().stream(), type.superclass().stream())
                .map(parent -> parent.asSymbol().displayName())
                .anyMatch(TASK_TYPE.asMatchPredicate());
    }

    private void addTaskBody(String method) {
        if (!methods.containsKey(method) || !taskBodies.add(method)) return;
        List<String> callees =
                calls(codeOf(method)).filter(methods::containsKey).toList();
        if (callees.size() == 1 || methods.get(method).flags().has(AccessFlag.SYNTHETIC))
            callees.stream().filter(call -> call.endsWith(")V")).forEach(this::addTaskBody);
    }

    private boolean repeats(String method) {
        List<CodeElement> code = codeOf(method);
        for (int i = 0; i < code.size(); i++)
            if (code.get(i) instanceof InvokeInstruction call && schedules(call) && !passesEmptyTask(code, i))
                return true;
        if (servesOneConnection(method)) return false;
        // By convention, an `await` method waits for one condition and does no work.
        boolean isTask = taskBodies.contains(method) && !method.contains(".await");
        if (!isTask && code.stream().anyMatch(ReturnInstruction.class::isInstance)) return false;
        for (int end = 0; end < code.size(); end++)
            if (code.get(end) instanceof BranchInstruction jump) {
                int start = code.subList(0, end).indexOf(jump.target());
                List<String> body =
                        start < 0 ? List.of() : calls(code.subList(start, end)).toList();
                if (body.stream().anyMatch(this::waits) && !body.getFirst().contains("Iterator.hasNext")) return true;
            }
        return false;
    }

    private boolean schedules(InvokeInstruction call) {
        return isScheduling.computeIfAbsent(
                keyOf(call), key -> SCHEDULES.matcher(key).find());
    }

    /// Recognizes only the arguments `() -> {}, 1, 1, UNIT`, which take one instruction each.
    private boolean passesEmptyTask(List<CodeElement> code, int call) {
        return tasksIn(code.subList(Math.max(0, call - 4), call)).stream()
                .filter(methods::containsKey)
                .anyMatch(task -> codeOf(task).stream()
                                .filter(Instruction.class::isInstance)
                                .count()
                        == 1);
    }

    private boolean servesOneConnection(String method) {
        return methods.get(method).methodTypeSymbol().parameterList().stream()
                .map(ClassDesc::displayName)
                .filter(CONNECTION_TYPES::contains)
                .anyMatch(type -> calls(codeOf(method)).anyMatch(call -> call.endsWith("/" + type + ".close()V")));
    }

    private boolean waits(String call) {
        if (WAITS.matcher(call).find()) return true;
        if (!methods.containsKey(call)) return false;
        return calls(codeOf(call)).anyMatch(WAITS.asPredicate())
                || methods.get(call).findAttribute(Attributes.exceptions()).stream()
                        .flatMap(it -> it.exceptions().stream())
                        .anyMatch(it -> it.asInternalName().equals("java/lang/InterruptedException"));
    }

    private List<CodeElement> codeOf(String method) {
        return methods.get(method).code().map(CodeModel::elementList).orElse(List.of());
    }

    private static Stream<String> calls(List<CodeElement> code) {
        return code.stream()
                .filter(InvokeInstruction.class::isInstance)
                .map(InvokeInstruction.class::cast)
                .map(HandwrittenLoops::keyOf);
    }

    private static String keyOf(InvokeInstruction call) {
        return call.owner().asInternalName() + "." + call.name() + call.type();
    }
}
