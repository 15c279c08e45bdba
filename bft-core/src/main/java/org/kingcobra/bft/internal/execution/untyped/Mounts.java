package org.kingcobra.bft.internal.execution.untyped;

import com.google.protobuf.ByteString;
import java.util.List;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.internal.execution.machine.HostedMachine;
import org.kingcobra.bft.internal.storage.state.Journal;
import org.kingcobra.bft.internal.storage.state.StateSpace;

/** Converts between a {@link Mount}, whose factory is opaque to applications, and the {@link Service} that it stands for. */
public final class Mounts {
    /** The factory of every mount that does not come from {@link Mount#of}. */
    @FunctionalInterface
    public interface ServiceFactory extends Mount.Factory {
        /** Creates the service, with its collections in the given state space. */
        Service create(StateSpace space);
    }

    private Mounts() {}

    /**
     * Creates a mount for version 1 of a service that has no configuration.
     *
     * @throws IllegalArgumentException if the tag is reserved or the name is invalid
     */
    public static Mount of(int tag, String name, ServiceFactory factory) {
        return new Mount(tag, name, factory, ByteString.EMPTY, Mount.FIRST_VERSION, Mount.FIRST_VERSION, List.of());
    }

    /** The name under which logs and checksums list the requests that are sent to a mount's tag. */
    public static String untypedRequest(Mount mount) {
        return "a request to the service " + mount.name();
    }

    /** Creates an instance of a mount's service, with its collections in the given state space. */
    public static Service instantiate(Mount mount, StateSpace space) {
        return mount.factory() instanceof ServiceFactory factory
                ? factory.create(space)
                : new StateMachineService(HostedMachine.of(mount, space).orElseThrow());
    }

    /** Whether a mount comes from {@link Mount#of}. */
    public static boolean isStateMachine(Mount mount) {
        return !(mount.factory() instanceof ServiceFactory);
    }

    /** Creates an instance on an empty state that belongs to no group, to inspect its declarations or its code. */
    public static Service instantiate(Mount mount) {
        return instantiate(mount, new StateSpace(mount.tag(), mount.name(), new Journal()));
    }
}
