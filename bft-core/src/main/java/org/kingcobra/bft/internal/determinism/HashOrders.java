package org.kingcobra.bft.internal.determinism;

import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.regex.Pattern;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.FieldInsnNode;
import org.objectweb.asm.tree.MethodInsnNode;

/** Follows each hash table through variables, fields, arguments and results, to the calls that reveal its order. */
final class HashOrders {
    private static final Pattern TABLE = MethodCode.anyOf("""
        java/util/(concurrent/Concurrent|Identity)?Hash(Map|Set|table)[.](<init>|new)
        java/util/(Set|Map)[.](copyOf|ofEntries|of[(][^L)])
        java/util/(Set.of[(](L[^;]*;){2}|Map.of[(](L[^;]*;){4})
        java/util/stream/Collectors.(to(Unmodifiable|Concurrent)?(Set|Map)|groupingBy)(?!.*Supplier)
        com/google/common/collect/((Sets|Maps).new(Identity|Concurrent)?Hash|HashMulti(map|set).create)
        """);

    /** The result of these calls has the order of an operand. */
    private static final Pattern VIEW = MethodCode.anyOf("""
        .*[.](keySet|values|entrySet|entries|elementSet|asMap|stream)[(]
        java/util/stream/.*[.](map|flatMap|filter|boxed|distinct|peek|concat|toCollection)
        java/util/(Collections.(unmodifiable|synchronized|newSetFromMap)|Objects.requireNonNull)
        com/google/common/collect/(Immutable(Set|Map).copyOf|Sets.(union|difference|intersection|filter))
        """);

    private static final Pattern REVEALING = MethodCode.anyOf("""
        [+]
        .*[.](iterator|spliterator|forEach|forEachOrdered|toArray|toString|keys|elements)[(]
        java/util/stream/.*[.](toList|find|limit|skip|takeWhile|dropWhile)
        java/lang/String(Builder)?[.](valueOf|join|append)
        (java/util/|com/google/common/collect/Immutable)(Array|Linked)?(List|Deque)[.](<init>|copyOf|addAll)
        java/util/LinkedHash(Map|Set)[.](<init>|addAll|putAll)
        """);

    private static final Pattern IN_ORDER = Pattern.compile(".*[.](to[A-Za-z]*List|joining)[(]");
    private static final Pattern SORTING = Pattern.compile("java/util/[A-Za-z]+[.]sort[(]");

    private final ClassFiles files;
    private final ReachedCode reached;
    private final Set<CodeSite> seen = new HashSet<>();
    private final Queue<CodeSite> pending = new ArrayDeque<>();
    private final Map<CodeSite, CodeSite> revealed = new LinkedHashMap<>();

    HashOrders(ClassFiles files, ReachedCode reached) {
        this.files = files;
        this.reached = reached;
    }

    /** Each call that reveals an order, with the place where its table is made. */
    Map<CodeSite, CodeSite> find() {
        for (CodeSite table : reached.sites()) {
            if (MethodCode.callOf(table.instruction())
                    .filter(call -> MethodCode.matches(TABLE, call))
                    .isPresent()) {
                pending.addAll(results(table));
            }
            while (!pending.isEmpty()) {
                CodeSite value = pending.remove();
                if (seen.add(value)) {
                    value.flow().uses(value.instruction()).stream()
                            .filter(use -> reached.reaches(use.user()))
                            .forEach(use -> follow(value.at(use.user()), use.position(), table));
                }
            }
        }
        return revealed;
    }

    /** The result of a constructor is its receiver. */
    private static List<CodeSite> results(CodeSite call) {
        return MethodCode.signature(call.instruction()).contains(".<init>")
                ? call.flow().sources(call.instruction(), 0).stream()
                        .map(call::at)
                        .toList()
                : List.of(call);
    }

    private void follow(CodeSite site, int position, CodeSite table) {
        AbstractInsnNode user = site.instruction();
        if (user instanceof FieldInsnNode field) {
            if (position == 1 || field.getOpcode() == Opcodes.PUTSTATIC) {
                pending.addAll(reached.readers(files.nameOf(field)));
            }
        } else if (user.getOpcode() == Opcodes.ARETURN) {
            reached.callers(site.code()).stream()
                    .filter(caller -> caller.instruction() instanceof MethodInsnNode)
                    .forEach(pending::add);
        } else if (!reached.targets(site).isEmpty()) {
            reached.targets(site)
                    .forEach(target -> reached.parameter(target, position).ifPresent(pending::add));
        } else if (MethodCode.signature(user).startsWith("java/util/stream/Stream.collect")) {
            if (position == 1) {
                pending.add(site);
            } else if (site.flow().sources(user, 1).stream()
                    .anyMatch(collector -> MethodCode.matches(IN_ORDER, collector))) {
                reveal(site, table);
            }
        } else if (MethodCode.matches(VIEW, user)) {
            pending.add(site);
        } else if (MethodCode.matches(REVEALING, user)) {
            reveal(site, table);
        }
    }

    private void reveal(CodeSite site, CodeSite table) {
        boolean isSorted = results(site).stream()
                .flatMap(result -> site.flow().uses(result.instruction()).stream())
                .anyMatch(use -> MethodCode.matches(SORTING, use.user()));
        if (!isSorted && !site.flow().isOnlyLogged(site.instruction())) {
            revealed.putIfAbsent(site, table);
        }
    }
}
