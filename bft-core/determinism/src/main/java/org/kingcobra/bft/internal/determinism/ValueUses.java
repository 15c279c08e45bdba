package org.kingcobra.bft.internal.determinism;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.regex.Pattern;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;
import org.objectweb.asm.tree.FieldInsnNode;
import org.objectweb.asm.tree.InvokeDynamicInsnNode;

/** Traces a value forward through fields, parameters and results, as far as the reached code shows. */
final class ValueUses {
    /** The names of methods that change a collection or a similar object, up to the opening parenthesis. */
    static final String CHANGING_NAME =
            "((add|put|remove|retain|clear|set(?!Of)|compute|replace|offer|poll|insert|append"
                    + "|delete|update|invalidate|forcePut)([A-Z]\\w*)?|merge|push|pop|take|drainTo|sort|fill|shuffle)[(]";

    /** These calls change their first operand. */
    private static final Pattern CHANGING = MethodCode.anyOf("""
            (java/(util/(concurrent/(atomic/)?)?[\\w$]+|lang/(StringBu\\w+|ThreadLocal)|nio/\\w+Buffer))[.]NAME
            (com/google/common/(collect|cache|graph|hash|util/concurrent)|kotlin/collections)/[\\w$]+[.]NAME
            scala/collection/mutable/\\w+[.](NAME|[$](plus|minus)[$]eq)
            (java/util|com/google/common/util)/concurrent/(atomic/)?\\w+[.]((in|de)crement|getAnd|compareAnd|accumulate|lazySet|reset)
            java/util/(BitSet.(flip|and|or|xor)|Collections.(reverse[(]|swap|rotate|copy))
            java/util/(\\w*Random|random/\\w+)[.](next|ints|longs|doubles|equiDoubles)
            java/lang/(StringBu\\w+.(repeat|reverse)|StableValue.(trySet|setOrThrow|orElseSet))[(]
            java/io/(ByteArrayOutputStream|StringWriter).write[(]
            """.replace("NAME", CHANGING_NAME));

    /** These changes also show the old contents, although the caller may ignore their results. */
    private static final Pattern SHOWING = Pattern.compile(".*[.](compute|removeIf|replaceAll|drainTo)");

    private static final Pattern COPYING_CHARS = Pattern.compile("java/(lang|nio)/\\w+[.]getChars[(]");

    private static final int ARRAY_COPY_TARGET = 2;
    private static final int CHARS_TARGET = 3;

    /** An operand of an instruction. That of a method reference may be an argument of a later call. */
    record Use(CodeSite user, int position) {
        int opcode() {
            return user.instruction().getOpcode();
        }
    }

    private final ClassFiles files;
    private final ReachedCode reached;

    ValueUses(ClassFiles files, ReachedCode reached) {
        this.files = files;
        this.reached = reached;
    }

    /** The uses of a value in its own method. */
    List<Use> direct(CodeSite value) {
        return value.flow().uses(value.instruction()).stream()
                .filter(use -> reached.reaches(use.user()))
                .map(use -> new Use(value.at(use.user()), use.position()))
                .toList();
    }

    /** The field reads, parameters or call results that hold the value after a use. An exempt method has none. */
    List<CodeSite> passedTo(Use use) {
        CodeSite user = use.user();
        if (isStore(use) && user.instruction() instanceof FieldInsnNode field) {
            return List.copyOf(reached.readers(files.nameOf(field)));
        } else if (isReturn(use)) {
            return reached.callers(user.code()).stream()
                    .filter(caller -> !caller.isLambda())
                    .toList();
        }
        int receivers = user.isLambda() && user.signature().contains(".<init>") ? 1 : 0;
        return reached.targets(user).stream()
                .flatMap(target -> reached.parameter(target, receivers + use.position()).stream())
                .toList();
    }

    /** Whether an instruction computes with the value, or hands it to code that is not followed. */
    boolean isFinal(Use use) {
        CodeSite user = use.user();
        if (isStore(use) && user.instruction() instanceof FieldInsnNode field) {
            return !files.isFollowed(field.owner);
        } else if (isReturn(use)) {
            Set<CodeSite> callers = reached.callers(user.code());
            return callers.isEmpty() || callers.stream().anyMatch(CodeSite::isLambda);
        }
        Set<MethodCode> targets = reached.targets(user);
        return targets.isEmpty() || targets.stream().anyMatch(target -> !files.isFollowed(target.owner().name));
    }

    private static boolean isStore(Use use) {
        return use.opcode() == Opcodes.PUTSTATIC || (use.opcode() == Opcodes.PUTFIELD && use.position() == 1);
    }

    private static boolean isReturn(Use use) {
        return use.opcode() >= Opcodes.IRETURN && use.opcode() <= Opcodes.ARETURN;
    }

    /** The {@linkplain #isFinal final} uses that the values reach. */
    List<Use> finalUses(Collection<CodeSite> values) {
        List<Use> found = new ArrayList<>();
        Set<CodeSite> seen = new HashSet<>(values);
        Queue<CodeSite> open = new ArrayDeque<>(values);
        while (!open.isEmpty()) {
            for (Use use : direct(open.remove())) {
                passedTo(use).stream().filter(seen::add).forEach(open::add);
                if (isFinal(use)) {
                    found.add(use);
                }
            }
        }
        return found;
    }

    /** The final uses through which the values can affect a result. Logging them, or only changing them, cannot. */
    List<Use> reads(Collection<CodeSite> values) {
        return finalUses(values).stream().filter(this::isRead).toList();
    }

    private boolean isRead(Use use) {
        CodeSite user = use.user();
        boolean isBlind = (changes(use) && !user.calls(SHOWING))
                || user.signature().startsWith("java/util/Objects.requireNonNull(");
        return !(isBlind && isResultIgnored(user))
                && !(user.isConstructor() && use.position() == 0)
                && !user.flow().isLogging(user.instruction())
                && !user.flow().isOnlyLogged(user.instruction());
    }

    private static boolean isResultIgnored(CodeSite call) {
        return call.isLambda()
                ? implementedMethod(call).getReturnType().equals(Type.VOID_TYPE)
                : call.flow().uses(call.instruction()).isEmpty();
    }

    /** The type of the interface's method that a lambda implements. */
    static Type implementedMethod(CodeSite lambda) {
        return (Type) ((InvokeDynamicInsnNode) lambda.instruction()).bsmArgs[0];
    }

    /** Whether a use changes the contents of an array, or of an object from a known library. */
    boolean changes(Use use) {
        String signature = files.signatureAt(use.user());
        if (signature.startsWith("java/lang/System.arraycopy(")) {
            return use.position() == ARRAY_COPY_TARGET;
        } else if (use.user().calls(COPYING_CHARS)) {
            return use.position() == CHARS_TARGET;
        } else if (use.position() > 0) {
            return signature.startsWith("java/util/Collections.shuffle(");
        }
        return (use.opcode() >= Opcodes.IASTORE && use.opcode() <= Opcodes.SASTORE)
                || CHANGING.matcher(signature).lookingAt();
    }
}
