package org.kingcobra.bft.internal.determinism;

import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.objectweb.asm.Handle;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.AnnotationNode;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.InvokeDynamicInsnNode;
import org.objectweb.asm.tree.LineNumberNode;
import org.objectweb.asm.tree.MethodInsnNode;
import org.objectweb.asm.tree.MethodNode;

/** A method in its class file. */
record MethodCode(ClassNode owner, MethodNode method) {
    private static final String EXEMPTION = "Lorg/kingcobra/bft/DeterminismExemption;";

    /** Kotlin numbers inlined code after the last line of the file, which its source map names. */
    private static final Pattern LAST_LINE = Pattern.compile("[*]L\n1#1,([0-9]{1,9}):1\n");

    boolean isExempt() {
        return hasReason(method.invisibleAnnotations) || hasReason(owner.invisibleAnnotations);
    }

    private static boolean hasReason(@Nullable List<AnnotationNode> annotations) {
        return annotations != null
                && annotations.stream()
                        .anyMatch(each -> each.desc.equals(EXEMPTION)
                                && !each.values.get(1).toString().isBlank());
    }

    /** The place of an instruction, as a stack trace writes it. */
    StackTraceElement place(AbstractInsnNode instruction) {
        Matcher sourceMap = LAST_LINE.matcher(String.valueOf(owner.sourceDebug));
        int lastLine = sourceMap.find() ? Integer.parseInt(sourceMap.group(1)) : Integer.MAX_VALUE;
        AbstractInsnNode before = instruction;
        while (before != null && !(before instanceof LineNumberNode found && found.line <= lastLine)) {
            before = before.getPrevious();
        }
        int line = before instanceof LineNumberNode number ? number.line : -1;
        return new StackTraceElement(owner.name.replace('/', '.'), method.name, owner.sourceFile, line);
    }

    /** The call that an instruction makes, or that its lambda or method reference will make. */
    static Optional<MethodInsnNode> callOf(AbstractInsnNode instruction) {
        if (instruction instanceof InvokeDynamicInsnNode lambda
                && lambda.bsm.getOwner().equals("java/lang/invoke/LambdaMetafactory")
                && lambda.bsmArgs[1] instanceof Handle target) {
            int opcode = switch (target.getTag()) {
                case Opcodes.H_INVOKEVIRTUAL, Opcodes.H_INVOKEINTERFACE -> Opcodes.INVOKEVIRTUAL;
                default -> Opcodes.INVOKESPECIAL;
            };
            return Optional.of(new MethodInsnNode(opcode, target.getOwner(), target.getName(), target.getDesc()));
        }
        return instruction instanceof MethodInsnNode call ? Optional.of(call) : Optional.empty();
    }

    /** The text that rules match, such as {@code java/lang/Math.sin(D)D}. Strings are joined by {@code +(...)}. */
    static String signature(AbstractInsnNode instruction) {
        if (instruction instanceof InvokeDynamicInsnNode joining && joining.name.startsWith("makeConcat")) {
            return "+" + joining.desc;
        }
        return instruction instanceof MethodInsnNode call ? call.owner + "." + call.name + call.desc : "";
    }

    /** Whether the signature of an instruction begins with a pattern. */
    static boolean matches(Pattern pattern, AbstractInsnNode instruction) {
        return pattern.matcher(signature(instruction)).lookingAt();
    }

    /** A pattern with one alternative on each line. */
    static Pattern anyOf(String lines) {
        return Pattern.compile(lines.strip().replace('\n', '|'));
    }
}
