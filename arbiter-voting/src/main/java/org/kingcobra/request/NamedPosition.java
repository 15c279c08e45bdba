package org.kingcobra.request;

import org.kingcobra.bft.state.Codec;
import org.kingcobra.request.wire.SlotState;

/** A numbered place in something named. */
record NamedPosition(String name, long number) implements Comparable<NamedPosition> {
    static final Codec<NamedPosition> CODEC = Codec.message(
            SlotState.parser(),
            slot -> SlotState.newBuilder()
                    .setName(slot.name)
                    .setNumber(slot.number)
                    .build(),
            state -> new NamedPosition(state.getName(), state.getNumber()));

    @Override
    public int compareTo(NamedPosition other) {
        int byName = name.compareTo(other.name);
        return byName != 0 ? byName : Long.compare(number, other.number);
    }
}
