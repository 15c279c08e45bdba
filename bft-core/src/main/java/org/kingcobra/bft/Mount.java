package org.kingcobra.bft;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apiguardian.api.API;

/**
 * The registration of a service in a group: its factory, name, numeric tag and supported versions. Each replica uses
 * the mount to create its own instance of the service. Obtain a mount from {@code Services.mount} for a typed service,
 * or from {@link #of} for a {@link StateMachine}, and pass it to {@link Replicas}.
 *
 * <p>Replicas create services in ascending order of tag, and a service can call those with lower tags. A mount is
 * immutable, and is thread-safe if its factory is.
 *
 * @param tag the number by which serialized commands address the service; at least {@link #FIRST_TAG}, and unique in
 *     the group
 * @param name the lower-case name of the service; unique in the group, and included in the hash of the state
 * @param factory the library's means of creating the service
 * @param configuration the serialized settings from which a tool can recreate the service; may be empty. The group
 *     records their hash, so they can never change
 * @param oldestVersion the oldest service version that this code supports; at least {@link #FIRST_VERSION}
 * @param newestVersion the newest service version that this code supports; see {@link #withVersions}
 * @param identicalCodeIds the code that may start without a new version; see {@link #withIdenticalBehavior}
 */
@API(status = API.Status.STABLE)
public record Mount(
        int tag,
        String name,
        @API(status = API.Status.INTERNAL) Factory factory,
        ByteString configuration,
        int oldestVersion,
        int newestVersion,
        List<String> identicalCodeIds) {
    /** The lowest tag of a service. Lower tags are reserved for the library. */
    public static final int FIRST_TAG = 1;

    /** The tag of a {@link StateMachine} that is a group's only service. */
    public static final int STATE_MACHINE_TAG = FIRST_TAG;

    /** The default version of a service. */
    public static final int FIRST_VERSION = 1;

    /** Creates the instances of a service. Only the library implements and calls it. */
    @API(status = API.Status.INTERNAL)
    public interface Factory {}

    /**
     * The factory of a mount from {@link #of}.
     *
     * @param machines creates a new state machine on each call
     */
    @API(status = API.Status.INTERNAL)
    public record StateMachineFactory(Supplier<? extends StateMachine> machines) implements Factory {}

    /**
     * The factory of a mount from {@link #of(Class, DatabaseStateMachine.Factory)}.
     *
     * @param type the class of the state machines
     * @param machines creates a new state machine on each call
     */
    @API(status = API.Status.INTERNAL)
    public record DatabaseFactory(Class<? extends DatabaseStateMachine> type, DatabaseStateMachine.Factory<?> machines)
            implements Factory {}

    /**
     * Creates a mount. Applications call {@code Services.mount} or {@link #of} instead.
     *
     * @param tag the number by which serialized commands address the service
     * @param name the lower-case name of the service
     * @param factory the library's means of creating the service
     * @param configuration the serialized settings from which a tool can recreate the service
     * @param oldestVersion the oldest service version that this code supports
     * @param newestVersion the newest service version that this code supports
     * @param identicalCodeIds the code that may start without a new version
     * @throws IllegalArgumentException if the tag is reserved, the name does not match {@code [a-z][a-z0-9-]*}, or the
     *     version range is invalid
     */
    @API(status = API.Status.INTERNAL)
    public Mount {
        checkArgument(tag >= FIRST_TAG, "expected a tag of at least %s for %s, got %s", FIRST_TAG, name, tag);
        checkArgument(tag < Integer.MAX_VALUE - 1, "expected another tag for %s: the two highest are reserved", name);
        checkArgument(name.matches("[a-z][a-z0-9-]*"), "expected a lower-case name, got '%s'", name);
        checkArgument(
                oldestVersion >= FIRST_VERSION && newestVersion >= oldestVersion,
                "expected ascending versions from 1 for %s, got %s to %s",
                name,
                oldestVersion,
                newestVersion);
        identicalCodeIds = List.copyOf(identicalCodeIds);
    }

    /**
     * Declares the range of service versions that this code supports, for a rolling upgrade.
     *
     * <p>Once all voting replicas support a newer version of the service, they all switch to it at the same batch.
     * Until then, the code must behave exactly like the active version, which {@link StateMachine#setVersion} or
     * {@code Definition.since} reports. See docs/how-to/release-a-change.md.
     *
     * @param oldest the oldest supported version, inclusive
     * @param newest the newest supported version, inclusive
     * @return a copy with the new range
     * @throws IllegalArgumentException unless {@code 1 <= oldest <= newest}
     */
    public Mount withVersions(int oldest, int newest) {
        return new Mount(tag, name, factory, configuration, oldest, newest, identicalCodeIds);
    }

    /**
     * Declares that this release of the service behaves exactly like the previous one, although its code has changed.
     * A replica that restarts alone otherwise refuses changed code without a new version, and reports the id of that code.
     *
     * <p>Use it after a refactoring or a change of compiler, and never for a bug fix. Replicas that return, store or read
     * anything differently can split the group. An id is a hash of the code, so it covers no later change.
     * See docs/how-to/release-a-change.md.
     *
     * @param codeIds the ids from the replica's error message; ids of other code have no effect
     * @return a copy that declares these ids too
     */
    public Mount withIdenticalBehavior(String... codeIds) {
        List<String> all =
                Stream.concat(identicalCodeIds.stream(), Stream.of(codeIds)).toList();
        return new Mount(tag, name, factory, configuration, oldestVersion, newestVersion, all);
    }

    /**
     * Attaches settings that must be identical on all replicas. Replicas with different configurations refuse to run
     * together.
     *
     * @param recorded the serialized settings
     * @return a copy with the new configuration
     */
    public Mount withConfiguration(ByteString recorded) {
        return new Mount(tag, name, factory, recorded, oldestVersion, newestVersion, identicalCodeIds);
    }

    /**
     * Creates a mount for a state machine that is the group's only service.
     *
     * @param factory creates a new state machine in its initial state each time it is called. The library closes each one
     *     that is {@link AutoCloseable}, before the same replica gets another
     * @return a mount with the tag {@link #STATE_MACHINE_TAG}
     */
    public static Mount of(Supplier<? extends StateMachine> factory) {
        return ofMachine(new StateMachineFactory(factory));
    }

    /**
     * Creates a mount for a state machine that owns its storage, and is the group's only service.
     *
     * @param <M> the class of the state machine
     * @param type the exact class that the factory returns. The determinism check reads it, and so opens no database
     * @param factory creates a new state machine in its initial state each time it is called
     * @return a mount with the tag {@link #STATE_MACHINE_TAG}
     */
    public static <M extends DatabaseStateMachine> Mount of(Class<M> type, DatabaseStateMachine.Factory<M> factory) {
        return ofMachine(new DatabaseFactory(type, factory));
    }

    private static Mount ofMachine(Factory machines) {
        return new Mount(
                STATE_MACHINE_TAG,
                "state-machine",
                machines,
                ByteString.EMPTY,
                FIRST_VERSION,
                FIRST_VERSION,
                List.of());
    }
}
