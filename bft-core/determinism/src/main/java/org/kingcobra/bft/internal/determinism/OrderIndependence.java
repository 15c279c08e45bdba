package org.kingcobra.bft.internal.determinism;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.tree.InsnList;
import org.objectweb.asm.tree.JumpInsnNode;

/** Decides whether a sort, a reduction or a callback gives the same result for every order of the elements. */
final class OrderIndependence {
    /** Comparators without ties, commutative operators, and collectors and collections that forget the order of insertion. */
    private static final Pattern INDEPENDENT = MethodCode.anyOf("""
        java/util/(Comparator.(natural|reverse)Order|Collections.reverseOrder|Map.Entry.comparingByKey)[(][)]
        java/(lang/(Integer|Long|Math|String)|math/Big\\w+).(sum|add|addExact|min|max|compare|compareTo)[(](?!.*Context)
        java/util/stream/Collectors.(to(Unmodifiable)?Set|counting|(summ|summariz|averag)ing(Int|Long))[(]
        java/util/stream/Collectors.to\\w*Map(?!.*Operator)
        java/util/(Tree|Enum|Hash|concurrent/Concurrent\\w+)(Map|Set)[.](?!.*Comparator)(<init>|noneOf|of|new)
        kotlin/collections/\\w+.sorted(Set|Map)Of(?!.*Comparator)
        """);

    /** These are independent if their operands are, apart from plain functions. */
    private static final Pattern COMPOSED = MethodCode.anyOf("""
        java/util/(Comparator.reversed|Map.Entry.comparingByKey|Tree(Map|Set).<init>)
        java/util/stream/Collectors.(toCollection|to\\w*Map|minBy|maxBy|(grouping|partitioning)By.*Collector;[)])
        java/util/stream/Collectors.(mapping|filtering|collectingAndThen)
        """);

    private static final Pattern PLAIN_FUNCTION = Pattern.compile("java/util/function/(Function|Predicate)");
    private static final Pattern BY_KEY = Pattern.compile("java/util/Comparator.(thenC|c)omparing[(][^;]*Function;[)]");
    private static final Pattern SORT = Pattern.compile("(java/util|kotlin/collections)/\\w+.sort[(]");
    private static final Pattern BEFORE_SORT = MethodCode.anyOf("""
        java/util/.*[.](<init>|add(All|First|Last)?|removeAll|retainAll|size|isEmpty|contains)[(]
        kotlin/collections/CollectionsKt.sorted[(]
        """);
    private static final Pattern EFFECT = MethodCode.anyOf("""
        (java/(util|io|nio)|com/google/common)/.*[.](add|put|set|remove|offer|push|poll|pop|merge|compute|write)
        java/(util/.*([.]getAnd|AndGet|Random\\w*.next|Iterator.next)|lang/StringBu\\w+.(append|insert|repeat))
        org/kingcobra/bft/.*([.](put|set|update|remove|nextId|publish|after|at|call|require|refus\\w*)[(]|Exception.<)
        """);

    private final ReachedCode reached;

    OrderIndependence(ReachedCode reached) {
        this.reached = reached;
    }

    /** Whether an operand is a comparator, operator, collector or collection that ignores the order of its input. */
    boolean holdsFor(CodeSite call, int position) {
        return holdsFor(call, position, new HashSet<>());
    }

    private boolean holdsFor(CodeSite call, int position, Set<CodeSite> seen) {
        return reached.origins(call, position).stream()
                .allMatch(origin -> !seen.add(origin) || isIndependent(origin.constructor(), seen));
    }

    private boolean isIndependent(CodeSite made, Set<CodeSite> seen) {
        if (made.calls(BY_KEY)) {
            return made.operand(made.operands() - 1).stream()
                    .allMatch(key -> key.signature().startsWith("java/util/Map$Entry.getKey"));
        } else if (made.signature().startsWith("java/util/Comparator.thenComparing(Ljava/util/Comparator;")) {
            return holdsFor(made, 1, seen);
        } else if (made.isLambda() && made.signature().contains(".lambda$")) {
            List<CodeSite> returns = reached.returns(made).toList();
            return !returns.isEmpty()
                    && made.signature().contains("()")
                    && returns.stream().allMatch(each -> holdsFor(each, 0, seen));
        }
        boolean isIndependent = made.instruction().getOpcode() == Opcodes.ACONST_NULL
                || made.calls(INDEPENDENT)
                || (made.calls(COMPOSED)
                        && IntStream.range(0, made.operands())
                                .filter(position -> !PLAIN_FUNCTION
                                        .matcher(made.operandType(position).getInternalName())
                                        .matches())
                                .allMatch(position -> holdsFor(made, position, seen)));
        return isIndependent && !hasCallbackWithEffect(made);
    }

    /** Whether the method that makes a list or an array always sorts it, without ties, before it reads it. */
    boolean isSortedFirst(CodeSite list, CodeSite filling) {
        InsnList code = list.code().method().instructions;
        int filled = code.indexOf(filling.instruction());
        List<CodeSite> reads = list.flow().uses(list.instruction()).stream()
                .filter(use -> use.position() != 0 || !list.at(use.user()).calls(BEFORE_SORT))
                .map(use -> list.at(use.user()))
                .toList();
        int first = reads.stream()
                .mapToInt(read -> code.indexOf(read.instruction()))
                .min()
                .orElse(-1);
        if (first < filled) {
            return reads.isEmpty();
        }
        CodeSite sort = list.at(code.get(first));
        return sort.calls(SORT)
                && (sort.operands() == 1 || holdsFor(sort, 1))
                && IntStream.range(filled, first)
                        .noneMatch(i -> code.get(i) instanceof JumpInsnNode jump && code.indexOf(jump.label) > first);
    }

    /** A callback that changes something sees the elements in their order. */
    boolean hasCallbackWithEffect(CodeSite call) {
        return IntStream.range(0, call.operands())
                .filter(position -> call.operandType(position).getDescriptor().startsWith("Ljava/util/function/"))
                .anyMatch(position -> reached.origins(call, position).stream()
                        .anyMatch(callback -> hasEffect(callback, new HashSet<>())));
    }

    private boolean hasEffect(CodeSite site, Set<MethodCode> seen) {
        int opcode = site.instruction().getOpcode();
        if (opcode == Opcodes.PUTFIELD || opcode == Opcodes.PUTSTATIC) {
            return !site.code().method().name.equals("<init>");
        } else if ((opcode >= Opcodes.IASTORE && opcode <= Opcodes.SASTORE) || site.calls(EFFECT)) {
            return seen.isEmpty()
                    || site.isConstructor()
                    || !site.operand(0).stream().allMatch(OrderIndependence::isTemporary);
        }
        return reached.targets(site).stream()
                .filter(seen::add)
                .flatMap(reached::sitesOf)
                .anyMatch(inner -> hasEffect(inner, seen));
    }

    private static boolean isTemporary(CodeSite value) {
        return value.isAllocation() || value.signature().matches(".*[.](iterator|append)[(].*");
    }
}
