package org.kingcobra.bft.internal.determinism;

import com.google.common.collect.LinkedHashMultimap;
import com.google.common.collect.SetMultimap;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.FieldInsnNode;
import org.objectweb.asm.tree.LabelNode;
import org.objectweb.asm.tree.LdcInsnNode;
import org.objectweb.asm.tree.MethodInsnNode;
import org.objectweb.asm.tree.TryCatchBlockNode;
import org.objectweb.asm.tree.TypeInsnNode;
import org.objectweb.asm.tree.analysis.Analyzer;
import org.objectweb.asm.tree.analysis.AnalyzerException;
import org.objectweb.asm.tree.analysis.Frame;
import org.objectweb.asm.tree.analysis.SourceInterpreter;
import org.objectweb.asm.tree.analysis.SourceValue;

/** Which instruction of one method uses the value of which other, through local variables and casts. */
final class ValueFlow extends SourceInterpreter {
    /** The message of an exception is no part of a signed result. */
    private static final Pattern LOGGING = MethodCode.anyOf("""
        org/(slf4j|apache/(commons/)?logging)/
        java/(util/logging/|lang/System.Logger|lang/IO.print)
        com/google/common/flogger/
        java/lang/[A-Za-z]*(Exception|Error).<init>
        """);

    private static final Pattern PRINTING = Pattern.compile("java/io/PrintStream[.](?!charset)");

    /** These calls only compute a value from their operands. */
    private static final Pattern COMPUTING = MethodCode.anyOf("""
        [+]
        java/lang/(String|Long|Integer|Double|Float|Math|Thread)[.].*[^V]$
        java/(time/|util/concurrent/TimeUnit)
        .*[.]toString[(]
        """);

    /** An operand of an instruction. The receiver of a call has position 0. */
    record Use(AbstractInsnNode user, int position) {}

    private final SetMultimap<AbstractInsnNode, Use> uses = LinkedHashMultimap.create();
    private final SetMultimap<Use, AbstractInsnNode> sources = LinkedHashMultimap.create();
    private final List<AbstractInsnNode> parameters = new ArrayList<>();
    private final Map<AbstractInsnNode, Type> parameterTypes = new HashMap<>();
    private final Set<AbstractInsnNode> statements = new HashSet<>();

    private ValueFlow() {
        super(Opcodes.ASM9);
    }

    static ValueFlow of(MethodCode code) throws AnalyzerException {
        ValueFlow flow = new ValueFlow();
        Frame<SourceValue>[] frames = new Analyzer<>(flow).analyze(code.owner().name, code.method());
        for (int i = 0; i < frames.length; i++) {
            if (frames[i] != null && frames[i].getStackSize() == 0) {
                flow.statements.add(code.method().instructions.get(i));
            }
        }
        return flow;
    }

    Set<Use> uses(AbstractInsnNode value) {
        return uses.get(value);
    }

    Set<AbstractInsnNode> sources(AbstractInsnNode user, int position) {
        return sources.get(new Use(user, position));
    }

    /** A stand-in for the source of each parameter, beginning with {@code this}. */
    List<AbstractInsnNode> parameters() {
        return parameters;
    }

    Optional<Type> typeOfParameter(AbstractInsnNode value) {
        return Optional.ofNullable(parameterTypes.get(value));
    }

    boolean beginsStatement(AbstractInsnNode instruction) {
        return statements.contains(instruction);
    }

    /** Whether the first operand of a call is always a constant that matches. */
    boolean takesConstant(AbstractInsnNode call, Pattern pattern) {
        return !sources(call, 0).isEmpty()
                && sources(call, 0).stream()
                        .allMatch(source -> source instanceof LdcInsnNode constant
                                && pattern.matcher(constant.cst.toString()).matches());
    }

    boolean isLogging(AbstractInsnNode call) {
        return MethodCode.matches(LOGGING, call)
                || (MethodCode.matches(PRINTING, call)
                        && sources(call, 0).stream()
                                .allMatch(source -> source instanceof FieldInsnNode field
                                        && field.owner.equals("java/lang/System")));
    }

    /** Whether the result of an instruction goes to a log, and nowhere else. */
    boolean isOnlyLogged(AbstractInsnNode instruction) {
        Set<AbstractInsnNode> seen = new HashSet<>();
        boolean isFilling = instruction.getOpcode() == Opcodes.AASTORE
                || MethodCode.signature(instruction).contains(".<init>");
        return isFilling ? areNewAndOnlyLogged(instruction, seen) : isOnlyLogged(instruction, seen);
    }

    private boolean isOnlyLogged(AbstractInsnNode value, Set<AbstractInsnNode> seen) {
        return !uses(value).isEmpty() && uses(value).stream().allMatch(use -> endsInLog(use.user(), seen));
    }

    private boolean endsInLog(AbstractInsnNode user, Set<AbstractInsnNode> seen) {
        if (!seen.add(user) || isLogging(user)) {
            return true;
        }
        if (user.getOpcode() == Opcodes.AASTORE) {
            return areNewAndOnlyLogged(user, seen);
        }
        boolean isArithmetic = user.getOpcode() >= Opcodes.IADD && user.getOpcode() <= Opcodes.I2S;
        return (isArithmetic || MethodCode.matches(COMPUTING, user)) && isOnlyLogged(user, seen);
    }

    /** Looks at the objects or arrays that an instruction fills. */
    private boolean areNewAndOnlyLogged(AbstractInsnNode filling, Set<AbstractInsnNode> seen) {
        seen.add(filling);
        return sources(filling, 0).stream()
                .allMatch(made -> made instanceof TypeInsnNode && uses(made).size() > 1 && isOnlyLogged(made, seen));
    }

    private void note(AbstractInsnNode user, List<? extends SourceValue> operands) {
        for (int position = 0; position < operands.size(); position++) {
            Use use = new Use(user, position);
            sources.putAll(use, operands.get(position).insns);
            operands.get(position).insns.forEach(source -> uses.put(source, use));
        }
    }

    @Override
    public SourceValue newParameterValue(boolean isInstanceMethod, int local, Type type) {
        LabelNode parameter = new LabelNode();
        parameters.add(parameter);
        parameterTypes.put(parameter, type);
        return new SourceValue(type.getSize(), parameter);
    }

    @Override
    public SourceValue newExceptionValue(TryCatchBlockNode block, Frame<SourceValue> frame, Type type) {
        return new SourceValue(1, block.handler);
    }

    @Override
    public SourceValue copyOperation(AbstractInsnNode instruction, SourceValue value) {
        return value;
    }

    @Override
    public SourceValue unaryOperation(AbstractInsnNode instruction, SourceValue value) {
        if (instruction.getOpcode() == Opcodes.CHECKCAST) {
            return value;
        }
        note(instruction, List.of(value));
        return super.unaryOperation(instruction, value);
    }

    @Override
    public SourceValue binaryOperation(AbstractInsnNode instruction, SourceValue first, SourceValue second) {
        note(instruction, List.of(first, second));
        return super.binaryOperation(instruction, first, second);
    }

    @Override
    public SourceValue ternaryOperation(
            AbstractInsnNode instruction, SourceValue first, SourceValue second, SourceValue third) {
        note(instruction, List.of(first, second, third));
        return super.ternaryOperation(instruction, first, second, third);
    }

    @Override
    public SourceValue naryOperation(AbstractInsnNode instruction, List<? extends SourceValue> values) {
        boolean isNullCheck = instruction instanceof MethodInsnNode call
                && call.owner.equals("kotlin/jvm/internal/Intrinsics")
                && call.name.startsWith("check");
        if (!isNullCheck) {
            note(instruction, values);
        }
        return super.naryOperation(instruction, values);
    }
}
