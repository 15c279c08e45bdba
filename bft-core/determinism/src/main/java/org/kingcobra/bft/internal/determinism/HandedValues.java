package org.kingcobra.bft.internal.determinism;

import java.util.ArrayDeque;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.kingcobra.bft.internal.determinism.ValueUses.Use;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.tree.InvokeDynamicInsnNode;

/**
 * Knows where the JDK hands a value back that it has taken in another place: in gatherers, collectors, reductions, scoped
 * values and lazy suppliers. The check does not read their code.
 */
final class HandedValues {
    private static final Pattern GATHERER = Pattern.compile("java/util/stream/Gatherer(s|[$]Integrator)?[.]");
    private static final Pattern GATHER = Pattern.compile("java/util/stream/Stream.gather[(]");
    private static final Pattern WINDOW = Pattern.compile("java/util/stream/Gatherers.window");
    private static final Pattern FOLD = Pattern.compile("java/util/stream/Gatherers.(fold|scan)[(]");
    private static final Pattern PUSH = Pattern.compile("java/util/stream/Gatherer[$]Downstream.push[(]");
    private static final Pattern REDUCE = Pattern.compile("java/util/stream/Stream.reduce[(]Ljava/lang/Object;");
    private static final Pattern COLLECTOR = Pattern.compile("java/util/stream/Collectors[.]");

    /** These calls pass the result of their supplier to their other callbacks, as the first argument. */
    private static final Pattern ACCUMULATING =
            Pattern.compile("java/util/stream/(Gatherers?[.]|Collector.of[(]|\\w*Stream.collect[(])");

    /** The methods of {@code Gatherer} and {@code Collector} that return such a supplier, and those other callbacks. */
    private static final Set<String> STARTS = Set.of("initializer", "supplier");

    private static final Set<String> STEPS = Set.of("integrator", "accumulator", "combiner", "finisher");

    private static final Pattern BINDING = Pattern.compile("java/lang/ScopedValue([$]Carrier)?[.]where[(]");
    private static final Pattern BOUND = Pattern.compile("java/lang/ScopedValue([$]Carrier)?[.](get|orElse)");
    private static final Pattern LAZY =
            Pattern.compile("java/lang/StableValue[.]|com/google/common/base/Suppliers.memoize");
    private static final Pattern SUPPLYING =
            Pattern.compile("(java/util/function|com/google/common/base)/\\w+[.](get|apply)[(]");

    /** The next two match the descriptor of the instruction that makes a lambda, which ends with its interface. */
    private static final Pattern SUPPLIER = Pattern.compile(".*[)]Ljava/util/function/Supplier;");

    private static final Pattern TAKING_ELEMENTS =
            Pattern.compile(".*[)]Ljava/util/(function/BiFunction|stream/Gatherer[$]Integrator).*");

    private final ReachedCode reached;
    private final ValueUses uses;

    HandedValues(ReachedCode reached, ValueUses uses) {
        this.reached = reached;
        this.uses = uses;
    }

    /** The arguments of callbacks that may be the used value, or an element of it. */
    Stream<Use> arguments(Use use) {
        CodeSite user = use.user();
        if (isCall(user, GATHER) && use.position() == 0) {
            return ingredientsOf(user)
                    .filter(callback -> isLambda(callback, TAKING_ELEMENTS))
                    .map(callback -> new Use(callback, callback.operands() + 1));
        }
        Stream<CodeSite> accumulating = isCall(user, REDUCE) && use.position() == 1
                ? Stream.of(user)
                : takersOfSupplied(use).flatMap(this::accumulatorsAt);
        return accumulating
                .flatMap(this::ingredientsOf)
                .filter(callback -> callback.isLambda() && !isLambda(callback, SUPPLIER))
                .map(callback -> new Use(callback, callback.operands()));
    }

    /** The calls whose results may be the used value, or may hold it or its elements. */
    Stream<CodeSite> results(Use use) {
        CodeSite user = use.user();
        if (use.opcode() == Opcodes.ARETURN) {
            return lambdasAround(user)
                    .flatMap(this::takersOf)
                    .filter(call -> call.calls(FOLD))
                    .flatMap(this::streamsFrom);
        } else if (user.calls(PUSH) && use.position() == 1) {
            return lambdasAround(user).flatMap(this::streamsFrom);
        } else if (isCall(user, BINDING) && use.position() == positionOfKey(user) + 1) {
            return reached.sites().stream()
                    .filter(read -> isCall(read, BOUND) && !Collections.disjoint(keysOf(read), keysOf(user)));
        }
        boolean isPart = use.position() == 0
                && ((isCall(user, GATHER) && ingredientsOf(user).anyMatch(each -> each.calls(WINDOW)))
                        || (isCall(user, SUPPLYING)
                                && reached.origins(user, 0).stream().anyMatch(origin -> origin.calls(LAZY))));
        return isPart ? Stream.of(user) : Stream.empty();
    }

    /** The collectors that add elements to the used value, because their supplier returns it. */
    Stream<CodeSite> collectorsThatFill(Use use) {
        return takersOfSupplied(use).filter(call -> call.calls(COLLECTOR));
    }

    /** The calls that make a gatherer of a callback. It runs when a stream uses their result. */
    Stream<CodeSite> gatherersWith(CodeSite callback) {
        return takersOf(callback).filter(call -> call.calls(GATHERER));
    }

    /** The instructions that take the other callbacks: the call that takes the supplier, or the returns of its class. */
    private Stream<CodeSite> accumulatorsAt(CodeSite taker) {
        if (!isReturnOf(taker, STARTS)) {
            return Stream.of(taker).filter(call -> isCall(call, ACCUMULATING));
        }
        return reached.sites().stream()
                .filter(site -> site.code().owner().equals(taker.code().owner()) && isReturnOf(site, STEPS));
    }

    private static boolean isReturnOf(CodeSite site, Set<String> methods) {
        return site.instruction().getOpcode() == Opcodes.ARETURN
                && methods.contains(site.code().method().name);
    }

    private Stream<CodeSite> takersOfSupplied(Use use) {
        return use.opcode() == Opcodes.ARETURN
                ? lambdasAround(use.user())
                        .filter(lambda -> isLambda(lambda, SUPPLIER))
                        .flatMap(this::takersOf)
                : Stream.empty();
    }

    private Stream<CodeSite> lambdasAround(CodeSite site) {
        return reached.callers(site.code()).stream().filter(CodeSite::isLambda);
    }

    private Stream<CodeSite> takersOf(CodeSite value) {
        return uses.finalUses(List.of(value)).stream().map(Use::user);
    }

    /** The calls of {@code gather} that run a gatherer, or one of its callbacks. */
    private Stream<CodeSite> streamsFrom(CodeSite value) {
        return throughGatherers(value, this::takersOf).filter(call -> call.calls(GATHER));
    }

    /** The origins of a call's operands, and of all that the gatherers among them are made of. */
    private Stream<CodeSite> ingredientsOf(CodeSite call) {
        return throughGatherers(call, this::originsOfOperands);
    }

    private Stream<CodeSite> originsOfOperands(CodeSite call) {
        return IntStream.range(0, call.operands()).boxed().flatMap(i -> reached.origins(call, i).stream());
    }

    /** Takes a step from the start, and further steps from each call that makes a gatherer or an integrator. */
    private static Stream<CodeSite> throughGatherers(CodeSite start, Function<CodeSite, Stream<CodeSite>> step) {
        Set<CodeSite> found = new LinkedHashSet<>();
        Queue<CodeSite> open = new ArrayDeque<>(List.of(start));
        while (!open.isEmpty()) {
            for (CodeSite next : step.apply(open.remove()).toList()) {
                if (found.add(next) && isCall(next, GATHERER)) {
                    open.add(next);
                }
            }
        }
        return found.stream();
    }

    private List<CodeSite> keysOf(CodeSite call) {
        return reached.origins(call, positionOfKey(call));
    }

    private static int positionOfKey(CodeSite call) {
        return call.signature().startsWith("java/lang/ScopedValue$Carrier.") ? 1 : 0;
    }

    /** The operands of a method reference are not those of its method. */
    private static boolean isCall(CodeSite site, Pattern signatures) {
        return !site.isLambda() && site.calls(signatures);
    }

    private static boolean isLambda(CodeSite site, Pattern descriptors) {
        return site.isLambda()
                && site.instruction() instanceof InvokeDynamicInsnNode lambda
                && descriptors.matcher(lambda.desc).matches();
    }
}
