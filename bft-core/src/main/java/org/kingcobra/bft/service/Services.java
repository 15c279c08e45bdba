package org.kingcobra.bft.service;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.base.CaseFormat;
import com.google.common.collect.ImmutableMap;
import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.apiguardian.api.API;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.internal.execution.determinism.CheckedMounts;
import org.kingcobra.bft.internal.execution.typed.ConfiguredFactory;
import org.kingcobra.bft.internal.execution.typed.Dispatcher;
import org.kingcobra.bft.internal.execution.typed.MountChecks;
import org.kingcobra.bft.internal.execution.untyped.Mounts;
import org.kingcobra.bft.internal.execution.untyped.Service;
import org.kingcobra.bft.internal.storage.state.Journal;
import org.kingcobra.bft.internal.storage.state.StateSpace;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.schema.ApiSchema;
import org.kingcobra.bft.schema.RecordCodec;

/**
 * Static methods that prepare typed services for a group, and inspect them. To run a service, wrap its constructor in a
 * {@link Mount}, from which each replica creates its own instance. {@link Definition} explains how to write the
 * service.
 *
 * <pre>{@code
 * Mount tickets = Services.mount(Tickets::new);
 * try (ReplicaGroup group = Replicas.embedded(4, tickets);
 *         Client client = group.client(Identities.generate())) {
 *     client.call(new Tickets.Offer("Hamlet", 10));
 * }
 * }</pre>
 *
 * <p>The library also calls the constructor just to inspect its declarations, so the constructor must have no other
 * side effects.
 *
 * <p>This class is stateless and thread-safe, but the service instances that it creates or inspects are not.
 */
@API(status = API.Status.STABLE)
public final class Services {
    /** The library's own services have lower tags. */
    private static final int FIRST_DERIVED_TAG = 1 << 10;

    private static final int DERIVED_TAGS = 1 << 30;

    private Services() {}

    /**
     * Creates a mount that is named after the service's class: {@code TicketOffice} becomes {@code ticket-office}. The
     * group stores this name. If you rename the class later, pass the old name to {@link #mount(String, Function)}.
     *
     * @param factory creates a new instance of the service on each call; typically a constructor reference, such as
     *     {@code Tickets::new}
     * @return the mount, to pass to a group, a replica or a test harness
     * @throws IllegalArgumentException if the service's name is invalid, or one of its types cannot be serialized; the
     *     message identifies the field
     */
    public static Mount mount(Function<Definition, ?> factory) {
        return mount(factory, ImmutableMap.of());
    }

    /**
     * Creates a mount like {@link #mount(Function)}, for a service that reads settings from {@code group.yaml}.
     *
     * @param factory creates a new instance of the service on each call; typically a constructor reference, such as
     *     {@code Tickets::new}
     * @param settings the values that {@link Definition#groupSetting} reads, typically from
     *     {@code GroupConfig.services()}
     * @return the mount, to pass to a group, a replica or a test harness
     * @throws IllegalArgumentException if the service's name is invalid, or one of its types cannot be serialized; the
     *     message identifies the field
     */
    public static Mount mount(Function<Definition, ?> factory, Map<String, String> settings) {
        Class<?> type = dryRun(factory, settings).implementation().getClass();
        String name = CaseFormat.UPPER_CAMEL.to(CaseFormat.LOWER_HYPHEN, type.getSimpleName());
        checkArgument(
                name.matches("[a-z][a-z0-9-]*"),
                "cannot derive a service name from %s: call Services.mount(name, factory)",
                type.getName());
        return mount(name, factory, settings);
    }

    /**
     * Creates a mount with an explicit name. The service's numeric id, its <em>tag</em>, is derived from the name.
     *
     * @param name the permanent name of the service in lower case, such as {@code ticket-office}
     * @param factory creates a new instance of the service on each call; typically a constructor reference, such as
     *     {@code Tickets::new}
     * @return the mount, to pass to a group, a replica or a test harness
     * @throws IllegalArgumentException if the service's name is invalid, or one of its types cannot be serialized; the
     *     message identifies the field
     */
    public static Mount mount(String name, Function<Definition, ?> factory) {
        return mount(name, factory, ImmutableMap.of());
    }

    /**
     * Creates a mount with an explicit name, for a service that reads settings from {@code group.yaml}.
     *
     * @param name the permanent name of the service in lower case, such as {@code ticket-office}
     * @param factory creates a new instance of the service on each call; typically a constructor reference, such as
     *     {@code Tickets::new}
     * @param settings the values that {@link Definition#groupSetting} reads, typically from
     *     {@code GroupConfig.services()}
     * @return the mount, to pass to a group, a replica or a test harness
     * @throws IllegalArgumentException if the service's name is invalid, or one of its types cannot be serialized; the
     *     message identifies the field
     */
    public static Mount mount(String name, Function<Definition, ?> factory, Map<String, String> settings) {
        int hash = Digest.of(ByteString.copyFromUtf8(name))
                .bytes()
                .asReadOnlyByteBuffer()
                .getInt();
        return mount(
                FIRST_DERIVED_TAG + Math.floorMod(hash, DERIVED_TAGS), name, factory, ImmutableMap.copyOf(settings));
    }

    /**
     * Creates a mount with an explicit tag and name.
     *
     * @param tag the service's numeric id, which must be unique in the group and determines the order of the services
     * @param name the permanent name of the service in lower case, such as {@code ticket-office}
     * @param factory creates a new instance of the service on each call; typically a constructor reference, such as
     *     {@code Tickets::new}
     * @return the mount, to pass to a group, a replica or a test harness
     * @throws IllegalArgumentException if the tag or name is invalid, or a type of the service cannot be serialized
     */
    public static Mount mount(int tag, String name, Function<Definition, ?> factory) {
        return mount(tag, name, factory, ImmutableMap.of());
    }

    private static Mount mount(int tag, String name, Function<Definition, ?> factory, Map<String, String> settings) {
        Mount mount = Mounts.of(
                tag, name, new ConfiguredFactory(space -> new TypedService(space, factory, settings), settings));
        TypedService declared = dryRun(factory, settings);
        int newest = declared.newestVersion();
        return mount.withVersions(declared.isStandard() ? newest : Mount.FIRST_VERSION, newest);
    }

    /**
     * Lists what a service declares, such as its maps, commands and events.
     *
     * @param mount the service to inspect
     * @return the declarations in the order in which the constructor makes them; empty if the service is not typed
     */
    @API(status = API.Status.EXPERIMENTAL)
    public static List<Declaration> declarations(Mount mount) {
        return Mounts.instantiate(mount) instanceof TypedService typed ? typed.declarations() : List.of();
    }

    /**
     * Describes the commands, queries and events that services offer to clients.
     *
     * @param mounts the services to describe; those that are not typed are skipped
     * @param version the newest service version to include, or {@link RecordCodec#NEWEST} for all versions
     * @return the schema, which {@code ProtoFile} can print as a Protocol Buffers file
     */
    @API(status = API.Status.EXPERIMENTAL)
    public static ApiSchema schema(List<Mount> mounts, int version) {
        ApiSchema.Builder schema = new ApiSchema.Builder();
        for (Mount mount : mounts) {
            if (Mounts.instantiate(mount) instanceof TypedService typed) {
                typed.describe(schema, mount.name(), version);
            }
        }
        return schema.build();
    }

    /**
     * Checks that a group's services and settings are consistent, as a replica does at startup.
     *
     * @param mounts all services of the group
     * @param settings the values that {@link Definition#groupSetting} reads, typically from
     *     {@code GroupConfig.services()}
     * @throws IllegalArgumentException if no service reads a setting of the form {@code SERVICE.NAME}, two services
     *     handle the same request, or no service handles a {@linkplain Definition#requires required} request
     */
    public static void check(List<Mount> mounts, Map<String, String> settings) {
        MountChecks.checkSettings(mounts, settings);
        MountChecks.checkRequests(MountChecks.dryRun(mounts));
    }

    /**
     * Scans the bytecode that services can reach for nondeterministic calls, such as reading the system clock. Every
     * replica runs this check at startup, and so does every {@code @SimTest}. Unreadable code and suspicious calls
     * inside libraries only cause a logged warning. See docs/reference/determinism.md.
     *
     * @param mounts the services to scan
     * @throws IllegalArgumentException if a call can produce different results on different replicas; the message lists
     *     each call's file and line, and a replacement
     */
    public static void checkDeterminism(List<Mount> mounts) {
        mounts.forEach(CheckedMounts::run);
    }

    /**
     * Returns the application class that implements a service.
     *
     * @param mount the service to inspect
     * @return the class, such as {@code Tickets.class} for {@code Services.mount(Tickets::new)}
     */
    public static Class<?> implementationClass(Mount mount) {
        Service service = Mounts.instantiate(mount);
        return (service instanceof Dispatcher typed ? typed.implementation() : service).getClass();
    }

    /**
     * For the service of request ids, the simulator and tests: returns the internal storage of a service.
     *
     * @param <T> an internal type
     * @param service the service's definition
     * @param type the class of the state space, whose own collections count against no storage quota
     * @return the state space
     */
    @API(status = API.Status.INTERNAL)
    public static <T> T unwrap(Definition service, Class<T> type) {
        return type.cast(service.space());
    }

    /**
     * For the service of request ids, the simulator and tests: returns the internal context of a command.
     *
     * @param <T> an internal type
     * @param call the current command
     * @param type the class of the context
     * @return the context, which is valid only until the handler returns
     */
    @API(status = API.Status.INTERNAL)
    public static <T> T unwrap(Invocation call, Class<T> type) {
        return type.cast(call.context());
    }

    private static TypedService dryRun(Function<Definition, ?> factory, Map<String, String> settings) {
        return new TypedService(new StateSpace("the service", new Journal()), factory, settings);
    }
}
