package org.kingcobra.bft.internal.determinism;

import java.lang.StackWalker.StackFrame;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.internal.typed.Dispatcher;
import org.kingcobra.bft.internal.util.ServiceAdapter;
import org.kingcobra.bft.state.Journal;
import org.kingcobra.bft.state.StateSpace;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.FieldInsnNode;
import org.objectweb.asm.tree.LabelNode;
import org.objectweb.asm.tree.MethodInsnNode;

/** Checks one service. docs/reference/determinism.md says what the check sees. */
public final class DeterminismCheck {

    private static final int LISTED_MAX = 20;
    private static final Pattern HOST_FAILURE =
            Pattern.compile("java/lang/(Throwable|(|Linkage|NoClassDefFound|VirtualMachine|OutOfMemory)Error)");
    private static final Pattern PASSING_ON = Pattern.compile(".*((Exception|Error).<init>|addSuppressed)");

    private final ClassFiles files = new ClassFiles();
    private final ReachedCode reached = new ReachedCode(files);
    private final Map<String, Optional<Hazard>> hazards = new HashMap<>();
    private final Set<String> findings = new LinkedHashSet<>();

    private DeterminismCheck() {}

    /**
     * Makes an instance of a service, and checks the code that it reaches. It logs a warning about code that it cannot read.
     *
     * @throws IllegalArgumentException with the place and the replacement of each unsafe call
     */
    public static void run(Mount mount) {
        DeterminismCheck check = new DeterminismCheck();
        check.reach(mount.factory().apply(new StateSpace(mount.name(), new Journal())));
        check.judge();
        if (!check.files.unchecked().isEmpty()) {
            // SLF4J would drop the warning in a test or script that has no provider.
            System.getLogger(DeterminismCheck.class.getName())
                    .log(
                            System.Logger.Level.WARNING,
                            "The service " + mount.name()
                                    + " is not fully checked for determinism. Review this code by docs/reference/determinism.md:"
                                    + listed(check.files.unchecked()));
        }
        if (!check.findings.isEmpty()) {
            throw new IllegalArgumentException(
                    "the service " + mount.name() + " is not deterministic, so its replicas would diverge:"
                            + listed(check.findings)
                            + "\nIf a call cannot change the state or an answer, move it to a method with @DeterminismExemption(\"the reason\"). See docs/reference/determinism.md");
        }
    }

    private static String listed(Set<String> lines) {
        return lines.stream().limit(LISTED_MAX).collect(Collectors.joining("\n  ", "\n  ", ""))
                + (lines.size() > LISTED_MAX ? "\n  and " + (lines.size() - LISTED_MAX) + " more" : "");
    }

    private void reach(Object service) {
        Object implementation = service instanceof ServiceAdapter adapter ? adapter.implementation() : service;
        String name = files.register(implementation.getClass());
        HeldObjects held = new HeldObjects(files, reached);
        List<StackFrame> declaring = new ArrayList<>();
        if (service instanceof Dispatcher typed) {
            typed.defineAgain(() -> declaring.addAll(framesOfFactory(service.getClass())));
            HeldObjects.capturedBy(typed.factory())
                    .filter(HeldObjects::isLambda)
                    .forEach(held::add);
        }
        for (StackFrame frame : declaring) {
            String owner = files.register(frame.getDeclaringClass());
            if (files.isFollowed(owner)) {
                reached.addMethods(owner, frame.getMethodName() + frame.getDescriptor(), null);
            }
        }
        if (declaring.isEmpty() && !HeldObjects.isLambda(implementation)) {
            reached.addMethods(name, "<init>", null);
        }
        held.add(implementation);
        held.follow();
    }

    /** The methods that run between the start of a factory and the present declaration. */
    private static List<StackFrame> framesOfFactory(Class<?> service) {
        return StackWalker.getInstance(
                        Set.of(StackWalker.Option.RETAIN_CLASS_REFERENCE, StackWalker.Option.SHOW_REFLECT_FRAMES))
                .walk(frames -> frames.takeWhile(frame -> !frame.getClassName().startsWith("java.lang.reflect.")
                                && !(frame.getDeclaringClass().equals(service)
                                        && frame.getMethodName().equals("<init>")))
                        .toList());
    }

    private void judge() {
        for (CodeSite site : reached.sites()) {
            String signature = signatureAt(site);
            hazards.computeIfAbsent(signature, Hazard::of)
                    .filter(hazard -> !hazard.isHarmless(site.instruction(), site.code(), site.flow()))
                    .ifPresent(hazard -> report(site, shortName(signature) + " " + hazard.advice()));
            if (site.instruction() instanceof LabelNode label && swallowsHostFailure(site)) {
                report(
                        site.at(label.getNext()),
                        "this catch turns the failure of one host into a result: catch the exceptions that you expect");
            }
        }
        new HashOrders(files, reached)
                .find()
                .forEach((site, table) -> report(
                        site,
                        "the order of the set or map from " + table.place()
                                + " can differ in every process: use a TreeMap, a TreeSet, a LinkedHashMap or a List"));
    }

    private String signatureAt(CodeSite site) {
        AbstractInsnNode instruction = site.instruction();
        if (instruction instanceof FieldInsnNode field && field.getOpcode() == Opcodes.GETSTATIC) {
            return field.owner + "." + field.name;
        }
        return MethodCode.callOf(instruction)
                .map(call -> declarerOf(call) + "." + call.name + call.desc)
                .orElseGet(() -> MethodCode.signature(instruction));
    }

    /** A user's class may inherit an unsafe method. */
    private String declarerOf(MethodInsnNode call) {
        return files.isFollowed(call.owner)
                ? files.resolve(call.owner, call.name, call.desc)
                        .map(code -> code.owner().name)
                        .orElse(call.owner)
                : call.owner;
    }

    private static String shortName(String signature) {
        return signature
                .replaceFirst("[(].*", "")
                .replaceFirst(".*/", "")
                .replaceFirst("(.*)[.]<init>", "new $1")
                .replaceFirst(".*assertionsDisabled", "assert")
                .replace("+", "the operator +");
    }

    private static boolean swallowsHostFailure(CodeSite site) {
        return site.code().method().tryCatchBlocks.stream()
                        .anyMatch(block -> block.handler.equals(site.instruction())
                                && block.type != null
                                && HOST_FAILURE.matcher(block.type).matches())
                && site.flow().uses(site.instruction()).stream()
                        .noneMatch(use ->
                                use.user().getOpcode() == Opcodes.ATHROW || MethodCode.matches(PASSING_ON, use.user()));
    }

    private void report(CodeSite site, String problem) {
        findings.add(problem
                + reached.trace(site).stream()
                        .map(each -> "\n      at " + each.place())
                        .collect(Collectors.joining()));
    }
}
