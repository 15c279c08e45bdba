package org.kingcobra.bft.internal.execution.machine;

import static com.google.common.base.Preconditions.checkState;

import com.google.protobuf.ByteString;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.Ordered;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.execution.machine.MachineFailure.Call;
import org.kingcobra.bft.internal.storage.state.StateSpace;
import org.kingcobra.bft.model.Limits;

/**
 * Runs the life cycle of either form of state machine. The machine is created at its first use, so a service that is only
 * inspected opens no database.
 *
 * @param <M> the form of state machine
 */
public abstract sealed class HostedMachine<M> permits PlainMachine, DatabaseMachine {
    private final StateSpace space;
    private MachineHost host = MachineHost.outsideReplica();
    private @Nullable M machine;
    private Consumer<RuntimeException> bugs = _ -> {};
    private int version;

    /** A change of the version may be half done, so no call may follow. */
    private @Nullable MachineFailure failedVersion;

    private boolean isParked;
    private boolean isClosed;

    HostedMachine(StateSpace space) {
        this.space = space;
    }

    /** The machine of a mount from {@link Mount#of}, with its state in the given space. It is empty for any other mount. */
    public static Optional<HostedMachine<?>> of(Mount mount, StateSpace space) {
        return switch (mount.factory()) {
            case Mount.StateMachineFactory factory -> Optional.of(new PlainMachine(factory.machines(), space));
            case Mount.DatabaseFactory factory -> Optional.of(new DatabaseMachine(factory, space));
            default -> Optional.empty();
        };
    }

    abstract M create();

    abstract void setVersion(M opened, int active);

    abstract Reply execute(M opened, Ordered command);

    /** Whether the machine needs a {@link #release}. Any other stays usable for good. */
    abstract boolean holdsResources(M opened);

    abstract void release(M opened);

    /** Keeps the state outside the machine, for {@link #park}. */
    abstract void save();

    /** Restores the saved state into a new machine. */
    abstract void load(M opened);

    /** Sets the host, before the first use. */
    public final void hostIn(MachineHost own) {
        host = own;
    }

    /** Sets the receiver of the machine's bugs that the library has repaired, such as an unreported change. */
    public final void reportBugsTo(Consumer<RuntimeException> receiver) {
        bugs = receiver;
    }

    final void report(RuntimeException bug) {
        bugs.accept(bug);
    }

    final MachineHost host() {
        return host;
    }

    /** The name of its mount. */
    public final String name() {
        return space.name();
    }

    /**
     * Creates the machine, unless it is open.
     *
     * @throws MachineFailure if the factory fails
     */
    public final M open() {
        checkState(!isClosed, "the state machine is closed, because its replica has stopped");
        return Call.OPEN.run(this::implementation);
    }

    /** As {@link #open}, but passes on what the factory of a {@code StateMachine} throws. */
    public final M implementation() {
        if (machine == null) {
            host.admit(name(), this);
            M opened = create();
            machine = opened;
            if (isParked) {
                isParked = false;
                announceVersion(opened);
                load(opened);
            }
            return opened;
        }
        return machine;
    }

    /** The machine, which knows the active version. */
    final M machine() {
        M opened = machine == null ? open() : machine;
        if (version != space.version()) {
            version = space.version();
            announceVersion(opened);
        }
        if (failedVersion != null) {
            throw failedVersion;
        }
        return opened;
    }

    /** Any call may be the first of a version, even a fast read of one replica. So a failure here can be the answer to none. */
    @SuppressWarnings("IllegalCatch") // State machines of users may throw anything.
    private void announceVersion(M opened) {
        try {
            setVersion(opened, version);
        } catch (Throwable thrown) {
            failedVersion = new MachineFailure(Call.SET_VERSION, thrown);
            throw failedVersion;
        }
    }

    /** Answers a query. */
    public abstract Reply read(ByteString query);

    /** Executes a command. */
    public final Reply apply(Ordered command) {
        Reply reply = execute(machine(), command);
        boolean fits = !reply.effective() || reply.result().size() <= Limits.RESULT_BYTES_MAX;
        // The changes of a state machine remain, even if its result is too large to send.
        return fits ? reply : Reply.ended(CoreStatus.RESULT_TOO_LARGE, ByteString.EMPTY);
    }

    /** Releases the machine, so that the next use creates another. */
    final void discard() {
        isParked = false;
        version = 0;
        releaseMachine();
    }

    private void releaseMachine() {
        if (machine != null && holdsResources(machine)) {
            release(machine);
            machine = null;
        }
    }

    /**
     * Saves the state and releases the machine, so that nobody needs to close it. The next command or query creates another,
     * and restores it. A machine that cannot write its snapshot stays open.
     */
    public final void park() {
        if (machine != null && holdsResources(machine) && space.isActive()) {
            MachineHost.release("the state machine", () -> {
                save();
                releaseMachine();
                isParked = true;
            });
        } else {
            releaseMachine();
        }
    }

    /** Whether the saved state is the current one. */
    final boolean isParked() {
        return isParked && version == space.version();
    }

    /** Closes the machine for good. A call into a closed native library could end the process, so none follows. */
    public final void close() {
        discard();
        isClosed = machine == null;
    }

    /** Whether the state can no longer be read. */
    public final boolean isClosed() {
        return isClosed;
    }
}
