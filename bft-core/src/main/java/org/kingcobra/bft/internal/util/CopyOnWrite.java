package org.kingcobra.bft.internal.util;

import java.util.function.Consumer;

/**
 * The fields of an immutable class of options. A change writes to a shallow copy, so each field must hold an immutable
 * value.
 *
 * @param <T> the subclass
 */
public abstract class CopyOnWrite<T extends CopyOnWrite<T>> implements Cloneable {
    /** A copy of all fields, to which the change has been applied. */
    @SuppressWarnings("unchecked") // A clone has the class of its original.
    public final T copyWith(Consumer<T> change) {
        try {
            T copy = (T) clone();
            change.accept(copy);
            return copy;
        } catch (CloneNotSupportedException e) {
            throw new AssertionError(e);
        }
    }
}
