package org.kingcobra.bft.internal.determinism;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.Maps;
import java.lang.StackWalker.StackFrame;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.kingcobra.bft.internal.determinism.ClassFiles.Scope;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.IntInsnNode;
import org.objectweb.asm.tree.LabelNode;
import org.objectweb.asm.tree.MethodInsnNode;

/** Checks one service, and hashes its code. docs/reference/determinism.md says what the check sees. */
public final class DeterminismCheck {
    private static final String SINCE = "org/kingcobra/bft/service/Definition.since(";

    private static final String PLAIN_STATE =
            "a handler changes a field or a captured object, which a restart forgets and a"
                    + " refusal does not roll back: keep that state in service.map or service.cell";

    private static final Pattern HOST_FAILURE = Pattern.compile(
            "java/lang/(Throwable|(|Linkage|NoClassDefFound|VirtualMachine|OutOfMemory|StackOverflow|Internal)Error)");
    private static final Pattern PASSING_ON = Pattern.compile(".*((Exception|Error).<init>|addSuppressed)");

    private final ClassFiles files;
    private final ReachedCode reached;
    private final Map<String, Optional<Hazard>> hazards = new HashMap<>();
    private final HeldObjects held;
    private final ObjectMethodCalls objectMethods;
    private final DeterminismReport report;
    private final List<CodeSite> tables = new ArrayList<>();
    private final Set<HostDefault> defaults = EnumSet.noneOf(HostDefault.class);

    private DeterminismCheck(Scope scope) {
        files = new ClassFiles(scope);
        reached = new ReachedCode(files);
        held = new HeldObjects(files, reached);
        objectMethods = new ObjectMethodCalls(files, reached);
        report = new DeterminismReport(files, reached);
    }

    /**
     * Checks the code that an object reaches, such as a state machine. It logs a warning about code that it cannot read.
     *
     * @throws IllegalArgumentException with the place and the replacement of each unsafe call
     */
    public static CheckedCode ofObject(String name, Object service) {
        DeterminismCheck check = new DeterminismCheck(Scope.CHECKED);
        check.reach(service, List.of(), Optional.empty());
        check.judgeAll();
        SortedMap<String, Long> arguments = check.argumentsOf(service).hashes();
        check.report.publish(name);
        return new CheckedCode(
                hash(walk -> walk.reach(service, List.of(), Optional.empty()), Map.of()), arguments, check.defaults);
    }

    /** As {@link #ofObject}, for a service that declares its handlers, and must keep its state in maps and cells. */
    public static CheckedCode ofTypedService(String name, Object service, Declarations declared) {
        List<StackFrame> declaring = new ArrayList<>();
        declared.repeat().accept(() -> declaring.addAll(framesOfFactory(declared.caller())));
        Consumer<DeterminismCheck> start = walk -> walk.reach(service, declaring, Optional.of(declared.factory()));
        DeterminismCheck check = new DeterminismCheck(Scope.CHECKED);
        start.accept(check);
        check.judgeAll();
        PlainState.changesIn(check.files, check.reached).forEach(site -> check.report.add(site, PLAIN_STATE, true));
        CapturedValues values = check.argumentsOf(service);
        check.bodyOfFactory(declaring).ifPresent(body -> values.addFactory(declared.factory(), body));
        SortedMap<String, Long> arguments = values.hashes();
        check.report.publish(name);
        check.reached.sites().forEach(site -> judgeBranch(site, declared.newestVersion()));
        Map<String, String> constraints = Maps.filterKeys(declared.constraints(), type -> !isInStandardService(type));
        return new CheckedCode(hash(start, constraints), arguments, check.defaults);
    }

    /**
     * As {@link #ofObject}, for a state machine around a database. An instance would need a folder and open the database,
     * so the class stands for it. Its arguments come from {@link #argumentsOfDatabase}.
     *
     * @param factory the function that makes its instances
     */
    public static CheckedCode ofDatabase(String name, Class<?> type, Object factory) {
        DeterminismCheck check = new DeterminismCheck(Scope.CHECKED_WITHOUT_LIBRARIES);
        check.reachClass(type, factory);
        check.judgeAll();
        check.report.publish(name);
        return new CheckedCode(
                hash(walk -> walk.reachClass(type, factory), Map.of()), ImmutableSortedMap.of(), check.defaults);
    }

    /**
     * The hashes of the plain values in a new state machine around a database, as {@link #ofObject} finds them. A value that differs
     * between two instances comes from their folders, and is left out.
     *
     * @param instances opens an instance in a new folder, passes it on, and closes it
     */
    public static SortedMap<String, Long> argumentsOfDatabase(
            Class<?> type, Object factory, Consumer<Consumer<Object>> instances) {
        DeterminismCheck check = new DeterminismCheck(Scope.CHECKED_WITHOUT_LIBRARIES);
        check.reachClass(type, factory);
        List<CapturedValues> found = new ArrayList<>();
        for (int i = 0; i < 2; i++) {
            instances.accept(machine -> found.add(check.argumentsOf(machine)));
        }
        found.getFirst().retainEqual(found.getLast());
        return found.getFirst().hashes();
    }

    /** The hashes need their own walk, because they must not depend on the version of any library. */
    private static SortedMap<String, Long> hash(Consumer<DeterminismCheck> start, Map<String, String> constraints) {
        DeterminismCheck walk = new DeterminismCheck(Scope.APPLICATION);
        start.accept(walk);
        // One initializer may make several releases, and so reach them all. The hashes without it tell which one runs.
        SortedMap<String, Long> direct = new CodeHashes(walk.files, walk.reached).byClass(constraints);
        walk.reached.addUnreadInitializers();
        walk.held.follow();
        CodeHashes all = new CodeHashes(walk.files, walk.reached);
        return ImmutableSortedMap.<String, Long>naturalOrder()
                .putAll(all.byClass(direct))
                .putAll(all.byResource())
                .buildOrThrow();
    }

    private CapturedValues argumentsOf(Object service) {
        CapturedValues values = new CapturedValues(files, reached);
        values.addFields(service);
        return values;
    }

    /** Whether a factory makes a standard service. The build checks those, so a start need not. */
    public static boolean isStandard(Object factory) {
        return isInStandardService(factory.getClass().getName());
    }

    private static boolean isInStandardService(String type) {
        return ClassFiles.STANDARD_SERVICE.matcher(type).lookingAt();
    }

    /** Throws an {@link IllegalArgumentException} if a branch names a version after the newest declared one. */
    public static void requireDeclared(int version, int newestVersion) {
        checkArgument(
                version <= newestVersion,
                "a handler names version %s, which the service does not declare: call service.since(%s) in its constructor",
                version,
                version);
    }

    /** Finds {@code since(3).isActive()} before the start. Otherwise that handler would fail only at the upgraded replicas. */
    private static void judgeBranch(CodeSite site, int newestVersion) {
        if (site.instruction().getNext() instanceof MethodInsnNode next
                && next.name.equals("isActive")
                && site.signature().startsWith(SINCE)) {
            AbstractInsnNode version = site.instruction().getPrevious();
            if (version instanceof IntInsnNode number) {
                requireDeclared(number.operand, newestVersion);
            } else if (version.getOpcode() <= Opcodes.ICONST_5) {
                requireDeclared(version.getOpcode() - Opcodes.ICONST_0, newestVersion);
            }
        }
    }

    private void reach(Object service, List<StackFrame> declaring, Optional<Object> factory) {
        String name = files.register(service.getClass());
        files.addProjectOf(HeldObjects.isLambda(service) ? HeldObjects.hostOf(service.getClass()) : name);
        declaring.stream()
                .map(StackFrame::getDeclaringClass)
                .distinct()
                .map(files::register)
                .forEach(files::addProjectOf);
        factory.stream().flatMap(HeldObjects::capturedBy).forEach(held::add);
        for (StackFrame frame : declaring) {
            String owner = files.register(frame.getDeclaringClass());
            if (files.isFollowed(owner)) {
                reached.addMethods(owner, frame.getMethodName() + frame.getDescriptor(), null);
            }
        }
        if (declaring.isEmpty() && !HeldObjects.isLambda(service)) {
            reached.addMethods(name, "<init>", null);
        }
        held.add(service);
        held.follow();
        factory.ifPresent(lambda -> bodyOfFactory(declaring).ifPresent(body -> addCapturedTables(lambda, body)));
    }

    private void reachClass(Class<?> type, Object factory) {
        String name = files.register(type);
        files.addProjectOf(name);
        reached.addMethods(name, "<init>", null);
        reached.addInstance(name, null);
        HeldObjects.capturedBy(factory).forEach(held::add);
        held.follow();
    }

    private Optional<MethodCode> bodyOfFactory(List<StackFrame> declaring) {
        return declaring.reversed().stream()
                .findFirst()
                .flatMap(body -> files.resolve(
                        files.register(body.getDeclaringClass()), body.getMethodName(), body.getDescriptor()));
    }

    /** The values that a lambda has captured are the first parameters of its body. */
    private void addCapturedTables(Object factory, MethodCode body) {
        for (int position : HeldObjects.positionsOfTables(factory)) {
            reached.parameter(body, position).ifPresent(tables::add);
        }
    }

    /** The methods that run between the start of a factory and the present declaration. */
    private static List<StackFrame> framesOfFactory(Class<?> caller) {
        return StackWalker.getInstance(
                        Set.of(StackWalker.Option.RETAIN_CLASS_REFERENCE, StackWalker.Option.SHOW_REFLECT_FRAMES))
                .walk(frames -> frames.takeWhile(frame -> !frame.getClassName().startsWith("java.lang.reflect.")
                                && !(frame.getDeclaringClass().equals(caller)
                                        && frame.getMethodName().equals("<init>")))
                        .toList());
    }

    private void judgeAll() {
        reached.sites().forEach(this::judge);
        judgeTables();
    }

    private void judge(CodeSite site) {
        if (site.instruction() instanceof LabelNode label && swallowsHostFailure(site)) {
            report.add(
                    site.at(label.getNext()),
                    "this catch turns the failure of one host into a result: catch the exceptions that you expect",
                    files.isOwn(site));
        }
        String signature = files.signatureAt(site);
        if (signature.isEmpty()) {
            return;
        }
        if (HashOrderAnalysis.makesTable(site)) {
            tables.add(site);
        }
        boolean isInObjectMethod = ObjectMethodCalls.isInObjectMethod(site);
        Optional<Hazard> found = hazards.computeIfAbsent(signature, Hazard::of)
                .filter(hazard ->
                        !(isInObjectMethod && hazard.countsOnlyIfCalled()) && !hazard.isHarmless(site, reached))
                .filter(hazard ->
                        files.scope() != Scope.CHECKED_WITHOUT_LIBRARIES || !hazard.isStorageAccess(signature))
                .or(() -> Optional.of(Hazard.DYNAMIC_CODE).filter(any -> callsOwnNativeMethod(site)))
                .or(() -> isInObjectMethod || !files.isOwn(site) ? Optional.empty() : objectMethods.hazardAt(site));
        found.flatMap(HostDefault::readBy).or(() -> HostDefault.readBy(site)).ifPresent(defaults::add);
        found.ifPresent(hazard -> report.add(
                site, shortName(signature) + " " + hazard.advice(), files.isOwn(site) || hazard.isErrorInLibraries()));
    }

    private boolean callsOwnNativeMethod(CodeSite site) {
        return reached.targets(site).stream()
                .anyMatch(target -> Modifier.isNative(target.method().access)
                        && !target.isExempt()
                        && files.isOwn(target.owner().name));
    }

    /** The user's tables come first, because their order is an error even where a library reveals it. */
    private void judgeTables() {
        held.fieldsWithTables().forEach(field -> tables.addAll(reached.readers(field)));
        HashOrderAnalysis orders = new HashOrderAnalysis(files, reached, objectMethods);
        tables.sort(Comparator.comparing(table -> !files.isOwn(table)));
        for (CodeSite table : tables) {
            for (CodeSite use : orders.unsafeUses(table)) {
                report.add(
                        use,
                        "the order of the set or map from " + table.place() + " can differ in every process: "
                                + replacementOf(table),
                        files.isOwn(table) || files.isOwn(use));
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
                                && (block.type == null // A finally block that returns drops the error.
                                        || HOST_FAILURE.matcher(block.type).matches()))
                && site.flow().uses(site.instruction()).stream()
                        .noneMatch(use ->
                                use.user().getOpcode() == Opcodes.ATHROW || MethodCode.matches(PASSING_ON, use.user()));
    }
}
