package org.kingcobra.bft.internal.execution.machine;

import com.google.common.base.Throwables;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.internal.storage.state.LostPageException;
import org.kingcobra.bft.model.Invariants;
import org.kingcobra.bft.status.Breaker;

/**
 * A state machine has thrown where the cause may lie in this host alone, such as a full disk. Like any {@link VirtualMachineError}
 * it never becomes an answer, because the other replicas might give another.
 */
public final class MachineFailure extends VirtualMachineError {
    private static final long serialVersionUID = 1;

    /** The causes of an exception may form a cycle. */
    private static final int CAUSES_MAX = 32;

    /** The calls into a state machine, by what can get a group past one that fails at every replica. */
    public enum Call {
        OPEN("cannot be opened", "fix its factory"),
        RESTORE("cannot restore its state", "fix restore"),
        SET_VERSION("has failed in setVersion", "fix setVersion"),
        REQUEST(
                "has failed in a request",
                "restart the replicas: a circuit breaker then lets a request fail that fails again everywhere"),
        SNAPSHOT(
                "cannot write its snapshot",
                "restart the replicas: they then continue without log compaction until you fix the snapshot");

        private final String problem;
        private final String remedy;

        Call(String problem, String remedy) {
            this.problem = problem;
            this.remedy = remedy;
        }

        /** Runs code of a state machine. */
        @SuppressWarnings("IllegalCatch") // State machines of users may throw anything.
        <T> T run(Callable<T> code) {
            try {
                return code.call();
            } catch (Throwable thrown) {
                throw failure(thrown);
            }
        }

        /** Throws the troubles that have a remedy of their own instead, such as a lost page or an exhausted heap. */
        MachineFailure failure(Throwable thrown) {
            Invariants.stopUnlessCommon(thrown);
            Stream.iterate(thrown, Objects::nonNull, Throwable::getCause)
                    .limit(CAUSES_MAX)
                    .forEach(cause -> Throwables.throwIfInstanceOf(cause, LostPageException.class));
            return new MachineFailure(this, thrown);
        }
    }

    private final Call call;
    private transient @Nullable Breaker run;

    MachineFailure(Call call, Throwable cause) {
        super(
                "the state machine " + call.problem + " (" + cause + "). Nothing is signed for that, and the files are"
                        + " kept. Check the disk, and start again. If the host is not at fault, " + call.remedy
                        + ". See docs/how-to/use-a-state-machine.md#handle-failures",
                cause);
        this.call = call;
    }

    /** The call that has failed. */
    public Call call() {
        return call;
    }

    /** Names the circuit breaker for which the replica may vote, and returns this failure. */
    public MachineFailure votingFor(Breaker breaker) {
        run = breaker;
        return this;
    }

    /** The circuit breaker that would keep the request from running. It is empty if the replica must stop without a vote. */
    public Optional<Breaker> run() {
        return Optional.ofNullable(run);
    }
}
