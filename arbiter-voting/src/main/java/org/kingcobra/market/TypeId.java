package org.kingcobra.market;

import static com.google.common.base.Preconditions.checkArgument;

import org.apiguardian.api.API;

/**
 * Identifies a request type.
 *
 * @param number from 1
 */
@API(status = API.Status.STABLE)
public record TypeId(int number) implements Comparable<TypeId> {
    /**
     * Checks the values.
     *
     * @param number from 1
     * @throws IllegalArgumentException if the number is below 1
     */
    public TypeId {
        checkArgument(number >= 1, "expected a type number of at least 1, got %s", number);
    }

    @Override
    public int compareTo(TypeId other) {
        return Integer.compare(number, other.number);
    }

    @Override
    public String toString() {
        return "type " + number;
    }
}
