package org.kingcobra.bft.internal.execution;

import java.util.ArrayList;
import java.util.List;

/**
 * The {@link ServiceEffect effects} of the current operation, in the order of execution. Each has cost steps, so the operation's
 * work limit bounds the list.
 */
final class EffectTrace {
    private final List<ServiceEffect> effects = new ArrayList<>();

    int mark() {
        return effects.size();
    }

    void add(ServiceEffect effect) {
        effects.add(effect);
    }

    /** Drops the effects since a mark, except the refused calls. */
    void undoTo(int mark) {
        effects.subList(mark, effects.size())
                .removeIf(effect -> !(effect instanceof ServiceEffect.Call call)
                        || call.reply().effective());
    }

    /** Removes and returns the effects since a mark. */
    List<ServiceEffect> takeSince(int mark) {
        if (mark == effects.size()) {
            return List.of();
        }
        List<ServiceEffect> newer = effects.subList(mark, effects.size());
        List<ServiceEffect> taken = List.copyOf(newer);
        newer.clear();
        return taken;
    }
}
