package org.kingcobra.bft;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.collect.Sets;
import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apiguardian.api.API;
import org.kingcobra.bft.internal.util.ServiceAdapter;
import org.kingcobra.bft.model.Limits;
import org.kingcobra.bft.state.Journal;
import org.kingcobra.bft.state.StateSpace;

/**
 * A service's factory, with its tag and name in a group. Every replica makes its own instance from the same mount.
 * Services are mounted in order of tag, and each can call those below it.
 *
 * @param tag the number that addresses its commands, from {@link #FIRST_TAG}; unique in a group
 * @param name lower-case, unique in a group, part of the state root
 * @param factory makes the service with its collections in the given space
 * @param configuration the settings that a tool needs to make the service again. The group records its digest, so it
 *     never changes. May be empty
 * @param oldestVersion the oldest version of the service that this code can run, from {@link #FIRST_VERSION}
 * @param newestVersion the newest one; see {@link #withVersions}
 */
@API(status = API.Status.STABLE)
public record Mount(
        int tag,
        String name,
        @API(status = API.Status.EXPERIMENTAL) Function<StateSpace, Service> factory,
        ByteString configuration,
        int oldestVersion,
        int newestVersion) {
    /** The lowest tag of a service. Lower tags are reserved for the library. */
    public static final int FIRST_TAG = 1;

    /** The tag of a {@link StateMachine} that is a group's only service. */
    public static final int STATE_MACHINE_TAG = FIRST_TAG;

    /** The version of a mount that names none. */
    public static final int FIRST_VERSION = 1;

    /**
     * Checks the mount.
     *
     * @throws IllegalArgumentException if the tag is reserved, the name is not lower-case, or the versions do not
     *     ascend from 1
     */
    @API(status = API.Status.EXPERIMENTAL)
    public Mount {
        checkArgument(tag >= FIRST_TAG, "expected a tag of at least %s for %s, got %s", FIRST_TAG, name, tag);
        checkArgument(tag != NamedRequest.TAG, "expected another tag for %s than that of named requests", name);
        checkArgument(name.matches("[a-z][a-z0-9-]*"), "expected a lower-case name, got '%s'", name);
        checkArgument(
                oldestVersion >= FIRST_VERSION && newestVersion >= oldestVersion,
                "expected ascending versions from 1 for %s, got %s to %s",
                name,
                oldestVersion,
                newestVersion);
    }

    /** A service of the first version. */
    @API(status = API.Status.EXPERIMENTAL)
    public Mount(int tag, String name, Function<StateSpace, Service> factory, ByteString configuration) {
        this(tag, name, factory, configuration, FIRST_VERSION, FIRST_VERSION);
    }

    /** A service of the first version, without a recorded configuration. */
    @API(status = API.Status.EXPERIMENTAL)
    public Mount(int tag, String name, Function<StateSpace, Service> factory) {
        this(tag, name, factory, ByteString.EMPTY);
    }

    /**
     * The same service, whose code can run every version from {@code oldest} to {@code newest}. The group switches to a
     * newer version at one sequence, when all voters can run it. Until then the code must behave exactly as the version in
     * force does, which {@link StateSpace#version()} names. See docs/how-to/upgrade.md.
     *
     * @throws IllegalArgumentException unless 1 &lt;= oldest &lt;= newest
     */
    public Mount withVersions(int oldest, int newest) {
        return new Mount(tag, name, factory, configuration, oldest, newest);
    }

    /** The same service with a recorded configuration. Replicas whose configurations differ do not run together. */
    public Mount withConfiguration(ByteString recorded) {
        return new Mount(tag, name, factory, recorded, oldestVersion, newestVersion);
    }

    /** A state machine as a group's only service. */
    public static Mount of(Supplier<? extends StateMachine> factory) {
        return new Mount(STATE_MACHINE_TAG, "state-machine", space -> new StateMachineService(factory.get(), space));
    }

    /**
     * Checks that some service reads each setting whose name has a dot. The other names belong to the standard services.
     *
     * @throws IllegalArgumentException with the names that no service reads
     */
    @API(status = API.Status.INTERNAL)
    public static void checkSettings(List<Mount> mounts, Map<String, String> settings) {
        Set<String> unread = new TreeSet<>(Sets.filter(settings.keySet(), name -> name.contains(".")));
        if (!unread.isEmpty()) {
            for (Mount mount : mounts) {
                Service service = mount.factory.apply(new StateSpace(mount.name, new Journal()));
                unread.removeAll(service.settingsRead());
            }
        }
        checkArgument(
                unread.isEmpty(),
                "no service reads the setting %s: correct the name in kingcobra init --set, or mount its service with --service or Services.mount(factory, settings)",
                String.join(", ", unread));
    }

    /** Adapts a state machine to a service. Its whole state is one collection. */
    private static final class StateMachineService implements Service, ServiceAdapter {
        private final StateMachine machine;
        private final StateSpace space;
        private int version;

        StateMachineService(StateMachine machine, StateSpace space) {
            this.machine = machine;
            this.space = space;
            space.whole(
                    "state", () -> machine().snapshot(), snapshot -> machine().restore(snapshot));
        }

        @Override
        public Object implementation() {
            return machine;
        }

        private StateMachine machine() {
            if (version != space.version()) {
                version = space.version();
                machine.setVersion(version);
            }
            return machine;
        }

        @Override
        public Reply apply(Ordered command, Context context) {
            Reply reply = machine().apply(command);
            boolean fits = !reply.effective() || reply.result().size() <= Limits.RESULT_BYTES_MAX;
            // The changes of a state machine remain, even if its result is too large to send.
            return fits ? reply : Reply.ended(CoreStatus.RESULT_TOO_LARGE, ByteString.EMPTY);
        }

        @Override
        public Reply read(ByteString query) {
            return machine().read(query);
        }
    }
}
