package org.kingcobra.bench.hosts;

import static java.util.stream.Collectors.toSet;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.kingcobra.sim.internal.check.Linearizability;
import org.kingcobra.sim.internal.check.Linearizability.Operation;
import org.kingcobra.sim.internal.check.Linearizability.Sequential;
import org.kingcobra.sim.internal.check.Linearizability.Verdict;

/** The calls of all clients of {@link SwapRegisters}, with the times of one clock. */
public record RegisterHistory(List<RegisterCall> calls) {
    private static final long STEPS_MAX = 20_000_000;

    /**
     * Leaves out each unanswered call whose value nobody has found, since each would double the search. Only another
     * unanswered call can follow such a swap directly, so the verdict stays the same.
     */
    public Verdict verdict() {
        Set<Long> found = calls.stream().flatMap(call -> call.found().stream()).collect(toSet());
        List<Operation<RegisterCall, Long>> operations = calls.stream()
                .filter(call -> call.found().isPresent() || (call.isSwap() && found.contains(call.written())))
                .map(call -> new Operation<>(
                        call.calledMicros(),
                        call.found().isPresent() ? call.endedMicros() : Linearizability.NEVER,
                        call,
                        call.found()))
                .toList();
        return Linearizability.checkEach(new Specification(), operations, RegisterCall::register, STEPS_MAX);
    }

    /** A copy in which one read misses one swap that ended before its call. It is empty if no read follows a swap. */
    public Optional<RegisterHistory> withStaleRead() {
        Map<Long, RegisterCall> swaps = new HashMap<>();
        calls.stream()
                .filter(call -> call.isSwap() && call.found().isPresent())
                .forEach(swap -> swaps.put(swap.written(), swap));
        for (int i = calls.size() - 1; i >= 0; i--) {
            RegisterCall read = calls.get(i);
            RegisterCall swap = swaps.get(read.found().orElse(0L));
            if (!read.isSwap() && swap != null && swap.endedMicros() < read.calledMicros()) {
                List<RegisterCall> changed = new ArrayList<>(calls);
                changed.set(
                        i, new RegisterCall(read.register(), 0, read.calledMicros(), read.endedMicros(), swap.found()));
                return Optional.of(new RegisterHistory(changed));
            }
        }
        return Optional.empty();
    }

    private static final class Specification implements Sequential<Long, RegisterCall, Long> {
        @Override
        public Long initial() {
            return 0L;
        }

        @Override
        public Optional<Long> step(Long state, RegisterCall call, Optional<Long> found) {
            if (!found.orElse(state).equals(state)) {
                return Optional.empty();
            }
            return call.isSwap() ? Optional.of(call.written()) : Optional.of(state);
        }
    }
}
