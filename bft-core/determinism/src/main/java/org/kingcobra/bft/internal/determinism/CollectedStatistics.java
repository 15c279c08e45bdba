package org.kingcobra.bft.internal.determinism;

import java.util.HashSet;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.objectweb.asm.tree.MethodInsnNode;

/**
 * Finds the summary statistics that a collector has made. Their text depends on the locale, and no declared type reveals
 * them in the result of {@code collect} or in the values of its map.
 */
final class CollectedStatistics {
    private static final Pattern SUMMARIZING = Pattern.compile("java/util/stream/Collectors.summarizing");

    /** The result of these calls holds what their last operand collects. */
    private static final Pattern COLLECTING = MethodCode.anyOf("""
            java/util/stream/(Stream.collect|Collectors.(groupingBy|partitioningBy|mapping|flatMapping|filtering))
            """);

    /** The result of these calls holds values of their receiver. */
    private static final Pattern READING = MethodCode.anyOf("""
            java/util/\\w*Map[.](get|getOrDefault|values|entrySet|(first|last|pollFirst|pollLast)Entry|sequenced(Values|EntrySet))[(]
            java/util/\\w*(List|Set|Map|Collection)[.](reversed|(get|remove)(First|Last))[(]
            java/util/(Map[$]Entry.getValue|Iterator.next|\\w+[.](iterator|stream)|stream/Stream.(filter|sorted|limit|toList))[(]
            """);

    private final ReachedCode reached;
    private final Set<CodeSite> seen = new HashSet<>();

    private CollectedStatistics(ReachedCode reached) {
        this.reached = reached;
    }

    /** Whether a value may be such statistics, or may contain some. */
    static boolean areIn(CodeSite value, ReachedCode reached) {
        return new CollectedStatistics(reached).areIn(value);
    }

    private boolean areIn(CodeSite value) {
        return seen.add(value) && (value.calls(SUMMARIZING) || sourcesOf(value).anyMatch(this::areIn));
    }

    private Stream<CodeSite> sourcesOf(CodeSite value) {
        if (value.instruction() instanceof MethodInsnNode && value.calls(COLLECTING)) {
            return reached.origins(value, value.operands() - 1).stream();
        } else if (value.instruction() instanceof MethodInsnNode && value.calls(READING)) {
            return reached.origins(value, 0).stream();
        }
        boolean isEntry = value.flow()
                .typeOfParameter(value.instruction())
                .filter(type -> type.getDescriptor().equals("Ljava/util/Map$Entry;"))
                .isPresent();
        // The entry that a lambda takes comes from the stream or the collection that runs the lambda.
        return reached.callers(value.code()).stream()
                .filter(caller -> isEntry && caller.isLambda())
                .flatMap(lambda -> lambda.flow().uses(lambda.instruction()).stream()
                        .flatMap(use -> reached.origins(lambda.at(use.user()), 0).stream()));
    }
}
