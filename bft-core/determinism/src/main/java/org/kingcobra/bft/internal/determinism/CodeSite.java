package org.kingcobra.bft.internal.determinism;

import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.InvokeDynamicInsnNode;
import org.objectweb.asm.tree.LdcInsnNode;
import org.objectweb.asm.tree.MethodInsnNode;

/** An instruction that a service reaches. It also stands for the value that the instruction produces. */
record CodeSite(MethodCode code, ValueFlow flow, AbstractInsnNode instruction) {
    /** Another instruction of the same method. */
    CodeSite at(AbstractInsnNode other) {
        return new CodeSite(code, flow, other);
    }

    StackTraceElement place() {
        return code.place(instruction);
    }

    /** As {@link MethodCode#signature}. A lambda or a method reference has the signature of its target. */
    String signature() {
        return MethodCode.signature(isLambda() ? MethodCode.callOf(instruction).orElseThrow() : instruction);
    }

    boolean calls(Pattern signatures) {
        String signature = signature();
        return !signature.isEmpty() && signatures.matcher(signature).lookingAt();
    }

    /** The value of a string constant. */
    Optional<String> text() {
        return instruction instanceof LdcInsnNode constant && constant.cst instanceof String text
                ? Optional.of(text)
                : Optional.empty();
    }

    boolean isLambda() {
        return instruction instanceof InvokeDynamicInsnNode
                && MethodCode.callOf(instruction).isPresent();
    }

    boolean isConstructor() {
        return instruction instanceof MethodInsnNode call && call.name.equals("<init>");
    }

    boolean isAllocation() {
        return instruction.getOpcode() >= Opcodes.NEW && instruction.getOpcode() <= Opcodes.ANEWARRAY;
    }

    /** The call that initializes a new object, or else this site. */
    CodeSite constructor() {
        return receiverOf().stream().filter(CodeSite::isConstructor).findFirst().orElse(this);
    }

    /** The instructions whose first operand is this value. */
    List<CodeSite> receiverOf() {
        return flow.uses(instruction).stream()
                .filter(use -> use.position() == 0)
                .map(use -> at(use.user()))
                .toList();
    }

    /** The number of operands. Those of a lambda are the values that it captures. */
    int operands() {
        int count = 0;
        while (!flow.sources(instruction, count).isEmpty()) {
            count++;
        }
        return count;
    }

    /** The instructions of this method that can produce an operand. */
    List<CodeSite> operand(int position) {
        return flow.sources(instruction, position).stream().map(this::at).toList();
    }

    /** The type that a call declares for an argument, or else {@code Object}. */
    Type operandType(int position) {
        Type[] arguments = instruction instanceof MethodInsnNode call ? Type.getArgumentTypes(call.desc) : new Type[0];
        int index = position - operands() + arguments.length;
        return index < 0 ? Type.getType(Object.class) : arguments[index];
    }
}
