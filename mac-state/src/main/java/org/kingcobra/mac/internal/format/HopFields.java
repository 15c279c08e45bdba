package org.kingcobra.mac.internal.format;

/** The indexes of the 32-bit fields in the record of a hop. A sequence number and a hop number take two fields each. */
public final class HopFields {
    public static final int FIELDS = 9;

    public static final int SERIAL = 0;
    public static final int RECEIVER = 1;
    public static final int SEQUENCE = 2;
    public static final int COMMAND = 4;
    public static final int ELEMENT = 5;
    public static final int PREVIOUS = 6;
    public static final int KIND_AND_POSITION = 8;

    /** The kind takes the upper 8 bits of its field, and the position the lower 24. */
    public static final int KIND_SHIFT = 24;

    /** The element takes the lower 20 bits of its field. The upper 12 continue the serial number. */
    public static final int ELEMENT_BITS = 20;

    private HopFields() {}

    /** The value of the field {@link #ELEMENT}. */
    public static int elementField(long serial, int element) {
        return (int) (serial >>> Integer.SIZE) << ELEMENT_BITS | element;
    }

    /** Joins a serial number from the fields {@link #SERIAL} and {@link #ELEMENT}. */
    public static long serial(int serialField, int elementField) {
        return join(elementField >>> ELEMENT_BITS, serialField);
    }

    /** Joins the two fields of a 64-bit number. */
    public static long join(int high, int low) {
        return (long) high << Integer.SIZE | Integer.toUnsignedLong(low);
    }
}
