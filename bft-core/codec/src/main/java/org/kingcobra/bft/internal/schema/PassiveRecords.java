package org.kingcobra.bft.internal.schema;

import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.CodeModel;
import java.lang.classfile.Instruction;
import java.lang.classfile.MethodModel;
import java.lang.classfile.Opcode;
import java.lang.classfile.instruction.FieldInstruction;
import java.lang.classfile.instruction.IncrementInstruction;
import java.lang.classfile.instruction.LoadInstruction;
import java.lang.classfile.instruction.StoreInstruction;
import java.lang.invoke.MethodType;
import java.lang.reflect.RecordComponent;
import java.util.List;
import java.util.stream.Stream;

/**
 * Finds the records whose constructor stores its arguments unchanged, and whose accessors return them unchanged. Decoding the bytes of such
 * a record gives an equal one, so nobody needs to try.
 *
 * <p>A constructor may also check its arguments, but only in this library. An author's check could compare by {@code ==}, and so accept a
 * value and refuse its copy.
 */
public final class PassiveRecords {
    private static final String LIBRARY = "org.kingcobra.";

    /** An accessor loads, gets and returns. A constructor needs as many for each field, and for its beginning and end. */
    private static final int INSTRUCTIONS = 3;

    private static final ClassValue<Boolean> BY_CLASS = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> record) {
            return isPassive(record);
        }
    };

    private PassiveRecords() {}

    public static boolean contains(Class<?> record) {
        return BY_CLASS.get(record);
    }

    private static boolean isPassive(Class<?> record) {
        try (InputStream file =
                record.getResourceAsStream("/" + record.getName().replace('.', '/') + ".class")) {
            return file != null && isPassive(record, ClassFile.of().parse(file.readAllBytes()));
        } catch (IOException | IllegalArgumentException _) {
            return false;
        }
    }

    private static boolean isPassive(Class<?> record, ClassModel file) {
        MethodType canonical = MethodType.methodType(
                void.class,
                Stream.of(record.getRecordComponents())
                        .<Class<?>>map(RecordComponent::getType)
                        .toList());
        List<Instruction> constructor = code(file, "<init>", canonical);
        int slot = 1;
        for (RecordComponent field : record.getRecordComponents()) {
            List<Instruction> accessor = code(file, field.getName(), MethodType.methodType(field.getType()));
            if (accessor.size() != INSTRUCTIONS
                    || !loads(accessor.getFirst(), 0)
                    || !touches(accessor.get(1), Opcode.GETFIELD, field)
                    || !storesUnchanged(constructor, field, slot)) {
                return false;
            }
            slot += field.getType() == long.class || field.getType() == double.class ? 2 : 1;
        }
        return constructor.size() == INSTRUCTIONS * (canonical.parameterCount() + 1)
                || record.getName().startsWith(LIBRARY);
    }

    private static boolean storesUnchanged(List<Instruction> code, RecordComponent field, int slot) {
        boolean isStored = false;
        for (int i = 0; i < code.size(); i++) {
            if ((code.get(i) instanceof StoreInstruction store && store.slot() == slot)
                    || (code.get(i) instanceof IncrementInstruction increment && increment.slot() == slot)) {
                return false;
            } else if (touches(code.get(i), Opcode.PUTFIELD, field)) {
                if (i < 2 || !loads(code.get(i - 2), 0) || !loads(code.get(i - 1), slot)) {
                    return false;
                }
                isStored = true;
            }
        }
        return isStored;
    }

    private static boolean loads(Instruction instruction, int slot) {
        return instruction instanceof LoadInstruction load && load.slot() == slot;
    }

    private static boolean touches(Instruction instruction, Opcode how, RecordComponent field) {
        return instruction instanceof FieldInstruction access
                && access.opcode() == how
                && access.name().equalsString(field.getName());
    }

    private static List<Instruction> code(ClassModel file, String name, MethodType type) {
        for (MethodModel method : file.methods()) {
            if (method.methodName().equalsString(name)
                    && method.methodType().equalsString(type.toMethodDescriptorString())) {
                return method.code().stream()
                        .flatMap(CodeModel::elementStream)
                        .filter(Instruction.class::isInstance)
                        .map(Instruction.class::cast)
                        .toList();
            }
        }
        return List.of();
    }
}
