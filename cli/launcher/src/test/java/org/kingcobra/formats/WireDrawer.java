package org.kingcobra.formats;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.WireFormat;
import java.io.ByteArrayOutputStream;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;

/** Writes random messages of a type byte by byte, so it can also write what no encoder would. */
final class WireDrawer {
    private static final int DEPTH_MAX = 4;

    /** Valid UTF-8, a surrogate, an overlong form, a code point beyond Unicode, and a cut sequence. */
    private static final List<String> TEXTS = List.of("c3a9", "f09f9880", "eda080", "c080", "f4908080", "e282");

    private final Random random;
    private boolean isDamaged;

    WireDrawer(long seed) {
        random = new Random(seed);
    }

    /** Every second message is valid. */
    byte[] draw(Descriptor type) {
        isDamaged = !isDamaged;
        byte[] bytes = message(type, 0);
        if (bytes.length > 0 && isOdd()) {
            bytes[random.nextInt(bytes.length)] ^= (byte) (1 << random.nextInt(Byte.SIZE));
        }
        return isOdd() ? Arrays.copyOf(bytes, random.nextInt(bytes.length + 2)) : bytes;
    }

    private boolean isOdd() {
        return isDamaged && random.nextInt(12) == 0;
    }

    private byte[] message(Descriptor type, int depth) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        for (FieldDescriptor field : type.getFields()) {
            int choices = field.getContainingOneof() == null
                    ? 2
                    : field.getContainingOneof().getFieldCount();
            int count = depth < DEPTH_MAX && random.nextInt(choices) == 0 ? 1 : 0;
            for (count *= field.isRepeated() || isOdd() ? 2 : 1; count > 0; count--) {
                field(out, field, depth);
            }
        }
        return out.toByteArray();
    }

    private void field(ByteArrayOutputStream out, FieldDescriptor field, int depth) {
        boolean isPacked = field.isPackable() && !isOdd();
        int wireType = isPacked
                ? WireFormat.WIRETYPE_LENGTH_DELIMITED
                : field.getLiteType().getWireType();
        long number = isOdd() ? random.nextInt(100) : field.getNumber();
        number(out, number << 3 | (isOdd() ? random.nextInt(8) : wireType));
        byte[] value = value(field, depth);
        if (wireType == WireFormat.WIRETYPE_LENGTH_DELIMITED) {
            number(out, value.length);
        }
        out.writeBytes(value);
    }

    private byte[] value(FieldDescriptor field, int depth) {
        return switch (field.getType()) {
            case MESSAGE -> message(field.getMessageType(), depth + 1);
            case STRING -> HexFormat.of().parseHex("61" + TEXTS.get(random.nextInt(isOdd() ? TEXTS.size() : 2)));
            case BYTES -> bytes(random.nextBoolean() ? 32 : 3);
            case FIXED64, SFIXED64, DOUBLE -> bytes(Long.BYTES);
            case FIXED32, SFIXED32, FLOAT -> bytes(Integer.BYTES);
            default -> {
                ByteArrayOutputStream out = new ByteArrayOutputStream();
                number(out, random.nextLong() >>> (isOdd() ? random.nextInt(Long.SIZE) : Long.SIZE - 2));
                yield out.toByteArray();
            }
        };
    }

    byte[] bytes(int length) {
        byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        return bytes;
    }

    /** An odd number is padded to as many as eleven bytes, and may have stray bits in its last one. */
    private void number(ByteArrayOutputStream out, long value) {
        int padding = isOdd() ? List.of(1, 4, 5, 8, 9, 9, 10).get(random.nextInt(7)) : 0;
        long rest = value;
        for (int i = 0; i < padding || rest >>> 7 != 0; i++, rest >>>= 7) {
            out.write((int) rest | 0x80);
        }
        out.write((int) rest | (padding > 0 ? List.of(0, 0, 1, 2, 0x10, 0x70).get(random.nextInt(6)) : 0));
    }
}
