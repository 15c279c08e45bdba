package org.kingcobra.bft.internal.determinism;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;
import org.objectweb.asm.tree.FieldInsnNode;
import org.objectweb.asm.tree.InvokeDynamicInsnNode;
import org.objectweb.asm.tree.JumpInsnNode;

/**
 * Finds values that only reach the codec: the service stores, publishes or returns them, and never reads them itself. The
 * codec sorts sets and maps, so such a value may hold a hash table. Whoever reads it later gets a decoded copy.
 */
final class EncodedValues {
    private static final String SERVICE = "org/kingcobra/bft/service/";

    /** Each pattern matches the position of an operand, a space, and the signature of the call. */
    private static final Pattern ENCODING = Pattern.compile(
            "[1-3] " + SERVICE
                    + "(ServiceMap.put|ServiceCell.set|LeasedMap.(open|replace)|Definition.cell|Invocation.(publish|after|afterMicros|at|every|call))[(]");

    private static final Pattern ENCODING_RESULT =
            Pattern.compile("[1-3] " + SERVICE + "(Service(Map|Cell).update|Definition.(command|query|migrate))[(]");
    private static final Pattern WRAPPING =
            Pattern.compile("[0-9]+ java/util/(List.of|Optional.of|Objects.requireNonNull)[(]");
    private static final Pattern LOOKUP = Pattern.compile("0 java/util/(Map|Set).(size|isEmpty|contains)");
    private static final Pattern TABLE_TYPE = Pattern.compile("Ljava/util/(Map|Set);");

    private final ReachedCode reached;
    private final Set<CodeSite> seen = new HashSet<>();

    private EncodedValues(ReachedCode reached) {
        this.reached = reached;
    }

    /** Whether an operand is a set or map for a new record that is only encoded. */
    static boolean fillsEncodedRecord(ReachedCode reached, CodeSite call, int position) {
        return call.isConstructor()
                && isTable(call.operandType(position))
                && new EncodedValues(reached).makesEncodedRecord(call);
    }

    /** Whether an operand is a handler whose answer is a set or map. */
    static boolean answersWithTable(CodeSite call, int position) {
        return matches(ENCODING_RESULT, call, position)
                && call.operand(position).stream()
                        .allMatch(handler -> handler.isLambda()
                                && isTable(((Type) ((InvokeDynamicInsnNode) handler.instruction()).bsmArgs[2])
                                        .getReturnType()));
    }

    private static boolean isTable(Type type) {
        return TABLE_TYPE.matcher(type.getDescriptor()).matches();
    }

    private static boolean matches(Pattern pattern, CodeSite call, int position) {
        return !call.isLambda()
                && pattern.matcher(position + " " + call.signature()).lookingAt();
    }

    private boolean makesEncodedRecord(CodeSite constructor) {
        return reached.targets(constructor).stream().anyMatch(target -> target.owner().recordComponents != null)
                && constructor.operand(0).stream().allMatch(made -> made.isAllocation() && isOnlyEncoded(made));
    }

    private boolean isOnlyEncoded(CodeSite value) {
        return !seen.add(value)
                || value.flow().uses(value.instruction()).stream()
                        .allMatch(use -> value.isLambda()
                                ? matches(ENCODING_RESULT, value.at(use.user()), use.position())
                                : isSafe(value.at(use.user()), use.position()));
    }

    private boolean isSafe(CodeSite use, int position) {
        if (use.instruction() instanceof FieldInsnNode field) {
            if (field.getOpcode() == Opcodes.GETFIELD) {
                return isPlain(field.desc) || isOnlyEncoded(use);
            }
            return field.getOpcode() == Opcodes.PUTFIELD
                    && use.code().owner().recordComponents != null
                    && field.owner.equals(use.code().owner().name);
        } else if (use.instruction().getOpcode() == Opcodes.ARETURN) {
            Set<CodeSite> callers = reached.callers(use.code());
            return !callers.isEmpty() && callers.stream().allMatch(this::isOnlyEncoded);
        } else if (matches(WRAPPING, use, position)) {
            return isOnlyEncoded(use);
        } else if (use.isConstructor()) {
            return position == 0 || (makesEncodedRecord(use) && isSafeInTargets(use, position));
        }
        return use.instruction() instanceof JumpInsnNode
                || matches(ENCODING, use, position)
                || matches(LOOKUP, use, position)
                || (!use.isLambda() && isSafeInTargets(use, position));
    }

    private boolean isSafeInTargets(CodeSite call, int position) {
        if (position == 0
                && reached.targets(call).size() == 1
                && reached.targets(call).stream().allMatch(this::isAccessor)) {
            // Other callers of an accessor have other records.
            return isPlain(call.signature().substring(call.signature().indexOf(')') + 1)) || isOnlyEncoded(call);
        }
        return !reached.targets(call).isEmpty()
                && reached.targets(call).stream()
                        .allMatch(target -> reached.parameter(target, position)
                                .filter(this::isOnlyEncoded)
                                .isPresent());
    }

    private boolean isAccessor(MethodCode code) {
        List<Integer> opcodes = reached.sitesOf(code)
                .map(site -> site.instruction().getOpcode())
                .filter(opcode -> opcode >= 0)
                .toList();
        return opcodes.equals(List.of(Opcodes.ALOAD, Opcodes.GETFIELD, Opcodes.ARETURN));
    }

    /** Whether a value of this type can hold no table. */
    private static boolean isPlain(String descriptor) {
        return descriptor.matches(".|Ljava/(lang/(String|Long|Integer);|time/.*|math/.*|util/(UUID|Currency);)");
    }
}
