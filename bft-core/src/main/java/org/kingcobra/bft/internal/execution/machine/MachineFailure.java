package org.kingcobra.bft.internal.execution.machine;

/**
 * A state machine's storage has failed on this host alone. Like any {@link VirtualMachineError} it never becomes an answer,
 * because the other replicas would give another.
 */
public final class MachineFailure extends VirtualMachineError {
    MachineFailure(String problem, Throwable cause) {
        super(problem + " (" + cause + "): check its folder and the disk, and start again", cause);
    }
}
