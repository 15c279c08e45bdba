package org.kingcobra.bft.internal.determinism;

import com.google.common.collect.MapMaker;
import java.lang.StackWalker.StackFrame;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.internal.typed.Dispatcher;
import org.kingcobra.bft.internal.util.ServiceAdapter;
import org.kingcobra.bft.state.Journal;
import org.kingcobra.bft.state.StateSpace;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.tree.LabelNode;

/** Checks one service. docs/reference/determinism.md says what the check sees. */
public final class DeterminismCheck {

    /** The build checks the standard services, so a start need not. */
    private static final Pattern STANDARD_SERVICE =
            Pattern.compile("org[.]kingcobra[.](bft[.](idempotency|time)|mac|request|court|fusion)[.]");

    /** The factories that have passed, by identity. */
    private static final Set<Object> PASSED =
            Collections.newSetFromMap(new MapMaker().weakKeys().makeMap());

    private static final Pattern HOST_FAILURE =
            Pattern.compile("java/lang/(Throwable|(|Linkage|NoClassDefFound|VirtualMachine|OutOfMemory)Error)");
    private static final Pattern PASSING_ON = Pattern.compile(".*((Exception|Error).<init>|addSuppressed)");

    private final ClassFiles files = new ClassFiles();
    private final ReachedCode reached = new ReachedCode(files);
    private final Map<String, Optional<Hazard>> hazards = new HashMap<>();
    private final HeldObjects held = new HeldObjects(files, reached);
    private final ObjectMethodCalls objectMethods = new ObjectMethodCalls(files, reached);
    private final DeterminismReport report = new DeterminismReport(files, reached);
    private final List<CodeSite> tables = new ArrayList<>();

    private DeterminismCheck() {}

    /**
     * Makes an instance of a service, and checks the code that it reaches. It logs a warning about code that it cannot read.
     *
     * @throws IllegalArgumentException with the place and the replacement of each unsafe call
     */
    public static void run(Mount mount) {
        run(mount, instanceOf(mount));
    }

    private static void run(Mount mount, Object service) {
        DeterminismCheck check = new DeterminismCheck();
        check.reach(service);
        check.reached.sites().forEach(check::judge);
        check.judgeTables();
        check.report.publish(mount.name());
        PASSED.add(mount.factory());
    }

    /** As {@link #run(Mount)} for each service of a replica, except the standard ones and those that have passed. */
    public static void beforeStart(List<Mount> mounts) {
        for (Mount mount : mounts) {
            if (!PASSED.contains(mount.factory()) && !isStandard(mount.factory())) {
                Object service = instanceOf(mount);
                if (!(service instanceof Dispatcher typed && isStandard(typed.factory()))) {
                    run(mount, service);
                }
            }
        }
    }

    private static boolean isStandard(Object factory) {
        return STANDARD_SERVICE.matcher(factory.getClass().getName()).lookingAt();
    }

    private static Object instanceOf(Mount mount) {
        return mount.factory().apply(new StateSpace(mount.name(), new Journal()));
    }

    private void reach(Object service) {
        Object implementation = service instanceof ServiceAdapter adapter ? adapter.implementation() : service;
        String name = files.register(implementation.getClass());
        files.addProjectOf(name);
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
                files.addProjectOf(owner);
                reached.addMethods(owner, frame.getMethodName() + frame.getDescriptor(), null);
            }
        }
        if (declaring.isEmpty() && !HeldObjects.isLambda(implementation)) {
            reached.addMethods(name, "<init>", null);
        }
        held.add(implementation);
        held.follow();
        if (service instanceof Dispatcher typed && !declaring.isEmpty()) {
            addCapturedTables(typed.factory(), declaring.get(declaring.size() - 1));
        }
    }

    /** The values that a lambda has captured are the first parameters of its body. */
    private void addCapturedTables(Object factory, StackFrame body) {
        for (int position : HeldObjects.positionsOfTables(factory)) {
            files.resolve(files.register(body.getDeclaringClass()), body.getMethodName(), body.getDescriptor())
                    .flatMap(code -> reached.parameter(code, position))
                    .ifPresent(tables::add);
        }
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

    private void judge(CodeSite site) {
        if (site.instruction() instanceof LabelNode label && swallowsHostFailure(site)) {
            report.add(
                    site.at(label.getNext()),
                    "this catch turns the failure of one host into a result: catch the exceptions that you expect",
                    isOwn(site));
        }
        String signature = files.signatureAt(site);
        if (signature.isEmpty()) {
            return;
        }
        if (HashOrders.makesTable(site)) {
            tables.add(site);
        }
        boolean isInObjectMethod = ObjectMethodCalls.isInObjectMethod(site);
        hazards.computeIfAbsent(signature, Hazard::of)
                .filter(hazard -> !(isInObjectMethod && hazard.countsOnlyIfCalled()) && !hazard.isHarmless(site))
                .or(() -> isInObjectMethod || !isOwn(site) ? Optional.empty() : objectMethods.hazardAt(site))
                .ifPresent(hazard -> report.add(
                        site,
                        shortName(signature) + " " + hazard.advice(),
                        isOwn(site) || hazard.isErrorInLibraries()));
    }

    /** The user's tables come first, because their order is an error even where a library reveals it. */
    private void judgeTables() {
        held.fieldsWithTables().forEach(field -> tables.addAll(reached.readers(field)));
        HashOrders orders = new HashOrders(files, reached, objectMethods);
        tables.sort(Comparator.comparing(table -> !isOwn(table)));
        for (CodeSite table : tables) {
            for (CodeSite use : orders.unsafeUses(table)) {
                report.add(
                        use,
                        "the order of the set or map from " + table.place() + " can differ in every process: "
                                + replacementOf(table),
                        isOwn(table) || isOwn(use));
            }
        }
    }

    private static String replacementOf(CodeSite table) {
        boolean isDefensiveCopy = table.code().owner().recordComponents != null
                && table.code().method().name.equals("<init>");
        return isDefensiveCopy
                ? "remove this copy from the constructor, because a decoded set or map is already immutable and sorted"
                : "use a TreeMap, a TreeSet, a LinkedHashMap or a List";
    }

    private boolean isOwn(CodeSite site) {
        return files.isOwn(site.code().owner().name);
    }

    private static String shortName(String signature) {
        return signature
                .replaceFirst("[(].*", "")
                .replaceFirst(".*/", "")
                .replaceFirst("(.*)[.]<init>", "new $1")
                .replaceFirst(".*(assertionsDisabled|_Assertions.ENABLED)", "assert")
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
}
