package org.kingcobra.sim.internal.byzantine;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor.JavaType;
import com.google.protobuf.Message;
import java.util.ArrayList;
import java.util.List;
import org.kingcobra.sim.internal.kernel.BitFlips;
import org.kingcobra.sim.random.RandomStream;

/**
 * Changes one field of an encoded message. It makes a small change, as most faults of real programs do (ByzzFuzz,
 * OOPSLA 2023), or sets an extreme value.
 */
record MessageMutation(RandomStream random, boolean isSmall) {
    private static final List<Long> ODD = List.of(0L, 1L, -1L, 1L << 31, Long.MAX_VALUE, Long.MIN_VALUE, 1L << 62);

    /** Changes a number by one, changes one byte, or duplicates or drops one element. */
    static MessageMutation small(RandomStream random) {
        return new MessageMutation(random, true);
    }

    /** Sets a number to an end of its range, replaces bytes, or changes the elements. */
    static MessageMutation odd(RandomStream random) {
        return new MessageMutation(random, false);
    }

    void mutate(Message.Builder message) {
        List<FieldDescriptor> fields = new ArrayList<>();
        for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
            if (mayBeChanged(message, field)) {
                fields.add(field);
            }
        }
        if (!fields.isEmpty()) {
            mutate(message, random.pick(fields));
        }
    }

    /** An absent field stays absent. A scalar without presence counts as present. */
    private static boolean mayBeChanged(Message.Builder message, FieldDescriptor field) {
        if (field.isRepeated()) {
            return message.getRepeatedFieldCount(field) > 0;
        }
        return !field.hasPresence() || message.hasField(field);
    }

    private void mutate(Message.Builder message, FieldDescriptor field) {
        if (field.isRepeated()) {
            mutateElements(message, field);
        } else if (field.getJavaType() == JavaType.MESSAGE) {
            mutate(message.getFieldBuilder(field));
        } else {
            message.setField(field, other(field, message.getField(field)));
        }
    }

    private void mutateElements(Message.Builder message, FieldDescriptor field) {
        int at = random.below(message.getRepeatedFieldCount(field));
        Object element = message.getRepeatedField(field, at);
        switch (random.below(3)) {
            case 0 -> message.addRepeatedField(field, element);
            case 1 -> remove(message, field, at);
            default -> {
                if (field.getJavaType() == JavaType.MESSAGE) {
                    mutate(message.getRepeatedFieldBuilder(field, at));
                } else {
                    message.setRepeatedField(field, at, other(field, element));
                }
            }
        }
    }

    private static void remove(Message.Builder message, FieldDescriptor field, int at) {
        List<Object> left = new ArrayList<>();
        for (int i = 0; i < message.getRepeatedFieldCount(field); i++) {
            if (i != at) {
                left.add(message.getRepeatedField(field, i));
            }
        }
        message.clearField(field);
        left.forEach(element -> message.addRepeatedField(field, element));
    }

    private Object other(FieldDescriptor field, Object value) {
        return switch (field.getJavaType()) {
            case LONG -> number((long) value);
            case INT -> (int) number((int) value);
            case BOOLEAN -> !(boolean) value;
            case BYTE_STRING -> bytes((ByteString) value);
            default -> value;
        };
    }

    private long number(long value) {
        return isSmall ? value + (random.below(2) == 0 ? 1 : -1) : random.pick(ODD);
    }

    private ByteString bytes(ByteString value) {
        if (value.isEmpty() || (!isSmall && random.below(3) == 0)) {
            return ByteString.copyFrom(new byte[random.below(100)]);
        }
        return BitFlips.flipOne(value, random);
    }
}
