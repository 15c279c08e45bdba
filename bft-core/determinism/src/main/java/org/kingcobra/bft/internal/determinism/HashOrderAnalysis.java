package org.kingcobra.bft.internal.determinism;

import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.internal.determinism.ClassFiles.Scope;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;
import org.objectweb.asm.tree.FieldInsnNode;
import org.objectweb.asm.tree.InvokeDynamicInsnNode;
import org.objectweb.asm.tree.JumpInsnNode;
import org.objectweb.asm.tree.MethodInsnNode;

/**
 * Follows hash tables through variables, fields, arguments and results, and finds each use that is not known to be safe.
 *
 * <p>A table, and a view or stream of it, has depth 0. A <i>holder</i> is a collection, function or collector from which
 * the code can get a table. Its depth is one more than that of what it holds. {@link SafeHashTableUse} lists the safe
 * uses of both.
 */
final class HashOrderAnalysis {
    private static final int DEPTH_MAX = 4;

    private static final Pattern TABLE = MethodCode.anyOf("""
        java/util/((concurrent/Concurrent|Identity)?Hash(Map|Set|table)|Properties)[.](<init>|new)
        java/util/(Set|Map)[.](copyOf|ofEntries|of[(][^L)])
        java/util/(Set.of[(](L[^;]*;){2}|Map.of[(](L[^;]*;){4})
        java/(util/regex/\\w+.namedGroups|security/KeyStore.getAttributes)
        com/google/common/collect/((Sets|Maps).new(Identity|Concurrent|Hash)|MapMaker.makeMap)
        com/google/common/(collect/((Concurrent)?Hash|ArrayList)Multi(map|set).create|cache/\\w+.asMap)
        com/google/common/collect/MultimapBuilder[^.]*.hash
        kotlin/\\w+/\\w+.(hash(Map|Set)Of|toHashSet)
        """);
    private static final Pattern COLLECTOR = Pattern.compile(
            "java/util/stream/Collectors.(to(Unmodifiable|Concurrent)?(Set|Map)|groupingBy)(?!.*Supplier)");
    private static final Pattern LIST_COLLECTOR =
            Pattern.compile("java/util/stream/Collectors.to(Unmodifiable)?List|java/util/ArrayList.<init>");
    private static final Pattern PER_ELEMENT = Pattern.compile("java/util/(stream/|.*[.](removeIf|replaceAll))");

    /** The calls of a library that make or configure one of its own objects, and so return no text and no collection. */
    private static final Pattern CONFIGURING = Pattern.compile(
            "(?!java/|kotlin/|scala/|com/google/common/)[^(]*([.](<init>|set\\w*)[(]|[(].*[)]L(?!java/(lang|util)/))");

    /** @param encodedBy the constructor that the value has entered, if its record is {@linkplain EncodedValues only encoded} */
    private record Value(CodeSite site, int depth, @Nullable MethodCode encodedBy) {}

    private final ClassFiles files;
    private final ReachedCode reached;
    private final ObjectMethodCalls objectMethods;
    private final Set<Value> seen = new HashSet<>();
    private final Queue<Value> pending = new ArrayDeque<>();
    private boolean hasHashedValues;

    /** That of the value which is being followed. */
    private @Nullable MethodCode encodedBy;

    HashOrderAnalysis(ClassFiles files, ReachedCode reached, ObjectMethodCalls objectMethods) {
        this.files = files;
        this.reached = reached;
        this.objectMethods = objectMethods;
    }

    static boolean makesTable(CodeSite site) {
        return site.calls(TABLE) || site.calls(COLLECTOR);
    }

    /** The uses that may reveal the order of a table, except those that an earlier table has led to. */
    Set<CodeSite> unsafeUses(CodeSite table) {
        Set<CodeSite> unsafe = new LinkedHashSet<>();
        hasHashedValues = table.signature().contains("/HashMultimap.")
                || table.signature().contains(".hashSetValues");
        encodedBy = null;
        addResult(table, table.calls(COLLECTOR) ? 1 : 0);
        while (!pending.isEmpty()) {
            Value value = pending.remove();
            encodedBy = value.encodedBy();
            ValueFlow flow = value.site().flow();
            for (ValueFlow.Use use : flow.uses(value.site().instruction())) {
                CodeSite user = value.site().at(use.user());
                if (reached.reaches(use.user())
                        && !flow.isLogging(use.user())
                        && (value.depth() > DEPTH_MAX || !follow(user, use.position(), value.depth()))
                        && !flow.isOnlyLogged(use.user())
                        && !objectMethods.isInUncalledMethod(user)) {
                    unsafe.add(user);
                }
            }
        }
        return unsafe;
    }

    private void add(CodeSite site, int depth) {
        add(new Value(site, depth, site.code().equals(encodedBy) ? encodedBy : null));
    }

    private void add(Value value) {
        if (seen.add(value)) {
            pending.add(value);
        }
    }

    /** The result of a constructor is its receiver, and a lambda holds its result. */
    private void addResult(CodeSite call, int depth) {
        if (call.isConstructor()) {
            reached.origins(call, 0).forEach(made -> add(made, depth));
        } else {
            add(call, call.isLambda() ? depth + 1 : depth);
        }
    }

    /** Follows a value through one instruction, and returns whether that use is safe. */
    private boolean follow(CodeSite site, int position, int depth) {
        int opcode = site.instruction().getOpcode();
        if (site.instruction() instanceof FieldInsnNode field) {
            boolean isEncoded = encodedBy != null && field.owner.equals(encodedBy.owner().name);
            if ((position == 1 && !isEncoded) || opcode == Opcodes.PUTSTATIC) {
                reached.readers(files.nameOf(field)).forEach(reader -> add(reader, depth));
                return opcode == Opcodes.PUTSTATIC || !objectMethods.isPrintedRecord(field.owner);
            }
            return true;
        } else if (opcode == Opcodes.ARETURN) {
            Set<CodeSite> callers = reached.callers(site.code());
            callers.forEach(caller -> addResult(caller, depth));
            return !callers.isEmpty() || site.code().owner().recordComponents != null;
        } else if (opcode == Opcodes.AASTORE) {
            return position == 0 || (depth > 0 && addReceiver(site, depth + 1));
        } else if (site.signature().isEmpty()) {
            return site.instruction() instanceof JumpInsnNode
                    || opcode == Opcodes.INSTANCEOF
                    || (site.instruction() instanceof InvokeDynamicInsnNode test && test.name.equals("typeSwitch"))
                    || opcode == Opcodes.MONITORENTER
                    || opcode == Opcodes.MONITOREXIT;
        }
        Set<MethodCode> targets = reached.targets(site);
        boolean isOnlyEncoded = EncodedValues.fillsEncodedRecord(reached, site, position);
        targets.forEach(target -> reached.parameter(target, position)
                .ifPresent(parameter -> add(new Value(parameter, depth, isOnlyEncoded ? target : null))));
        return (!targets.isEmpty() && targets.stream().allMatch(target -> files.isFollowed(target.owner().name)))
                || EncodedValues.answersWithTable(site, position)
                || configuresDatabase(site, position)
                || followKnownCall(site, position, depth);
    }

    /** The check does not read a database's libraries, such as its driver or pool. They look their settings up by name. */
    private boolean configuresDatabase(CodeSite call, int position) {
        return files.scope() == Scope.CHECKED_WITHOUT_LIBRARIES
                && !call.isLambda()
                && call.operandType(position).getDescriptor().equals("Ljava/util/Properties;")
                && CONFIGURING.matcher(files.signatureAt(call)).lookingAt();
    }

    private boolean followKnownCall(CodeSite call, int position, int depth) {
        String signature = files.signatureAt(call);
        OrderIndependence independence = new OrderIndependence(reached);
        if (depth == 0 && call.calls(PER_ELEMENT) && independence.hasCallbackWithEffect(call)) {
            return false;
        }
        boolean isMultimapView = signature.startsWith("com/google/common/collect/MultimapBuilder")
                || (hasHashedValues && signature.matches(".*Multimap[.](get|removeAll)[(].*"));
        switch (isMultimapView ? SafeHashTableUse.VIEW : SafeHashTableUse.of(signature, position, depth)) {
            case SAFE -> {}
            case VIEW -> addResult(call, depth);
            case WRAP -> addResult(call, depth + 1);
            case UNWRAP -> addResult(call, depth - 1);
            case STORE -> {
                return addReceiver(call, depth + 1);
            }
            case STORE_RESULT -> {
                return addReceiver(call, depth);
            }
            case APPLY -> {
                return call.operands() == 2
                        && reached.origins(call, 1).stream().allMatch(function -> apply(function, depth - 1));
            }
            case ADD_ALL -> {
                return !call.isLambda() && (independence.holdsFor(call, 0) || addReceiver(call, 0));
            }
            case COPY -> {
                return !call.isLambda() && isSortedCopy(call, position, independence);
            }
            case REDUCE -> {
                return !call.isLambda()
                        && (independence.holdsFor(call, call.operands() - 1)
                                || (collectsList(call, 1) && independence.isSortedFirst(call, call)));
            }
            case UNKNOWN -> {
                return false;
            }
        }
        return true;
    }

    private static boolean isSortedCopy(CodeSite call, int position, OrderIndependence independence) {
        return position == 0
                ? independence.isSortedFirst(call, call)
                : call.operand(0).stream()
                        .allMatch(list -> list.isAllocation() && independence.isSortedFirst(list, call));
    }

    private static boolean collectsList(CodeSite call, int position) {
        return call.operand(position).stream()
                .allMatch(collector -> collector.calls(LIST_COLLECTOR)
                        || (collector.signature().contains(".toCollection(") && collectsList(collector, 0)));
    }

    /** Follows the receiver of a call from where it is made. Returns false if that is unknown, or it has a comparator. */
    private boolean addReceiver(CodeSite call, int depth) {
        List<CodeSite> origins = reached.origins(call, 0);
        origins.forEach(origin -> add(origin, depth));
        return !origins.isEmpty()
                && origins.stream()
                        .allMatch(origin -> (origin.isAllocation()
                                        || origin.instruction().getOpcode() == Opcodes.INVOKESTATIC
                                        || origin.signature().startsWith("java/util/stream/Stream.collect"))
                                && (depth > 0
                                        || !origin.constructor().signature().contains("Comparator")));
    }

    private boolean apply(CodeSite function, int depth) {
        if (!function.isLambda()) {
            return false;
        }
        Type method = (Type) ((InvokeDynamicInsnNode) function.instruction()).bsmArgs[0];
        MethodInsnNode target = MethodCode.callOf(function.instruction()).orElseThrow();
        int receivers = target.name.equals("<init>") ? 1 : 0;
        return follow(function, receivers + function.operands() + method.getArgumentTypes().length - 1, depth);
    }
}
