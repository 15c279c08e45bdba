package org.kingcobra.bft.service;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.base.CaseFormat;
import com.google.common.collect.ImmutableMap;
import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apiguardian.api.API;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.Service;
import org.kingcobra.bft.internal.determinism.DeterminismCheck;
import org.kingcobra.bft.internal.typed.Dispatcher;
import org.kingcobra.bft.internal.typed.MountChecks;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.schema.ApiSchema;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.bft.state.Journal;
import org.kingcobra.bft.state.StateSpace;

/** Mounts typed services. A factory is usually a constructor reference, such as {@code Inventory::new}. */
@API(status = API.Status.STABLE)
public final class Services {
    /** The library's own services have lower tags. */
    private static final int FIRST_DERIVED_TAG = 1 << 10;

    private static final int DERIVED_TAGS = 1 << 30;

    private Services() {}

    /**
     * Mounts a service under the name of its class: {@code TicketOffice} becomes {@code ticket-office}. The group records
     * the name. After renaming the class, pass the old name to {@link #mount(String, Function)}.
     *
     * @throws IllegalArgumentException if a type of the service cannot be replicated; the message names the field
     */
    public static Mount mount(Function<Definition, ?> factory) {
        return mount(factory, ImmutableMap.of());
    }

    /** As {@link #mount(Function)}, with the values for {@link Definition#groupSetting}: those of {@code GroupConfig.services()}. */
    public static Mount mount(Function<Definition, ?> factory, Map<String, String> settings) {
        Class<?> type = dryRun(factory, settings).implementation().getClass();
        String name = CaseFormat.UPPER_CAMEL.to(CaseFormat.LOWER_HYPHEN, type.getSimpleName());
        checkArgument(
                name.matches("[a-z][a-z0-9-]*"),
                "%s gives no name to a service: call Services.mount(name, factory)",
                type.getName());
        return mount(name, factory, settings);
    }

    /** As {@link #mount(Function)}, under a lower-case name. The tag follows from the name. */
    public static Mount mount(String name, Function<Definition, ?> factory) {
        return mount(name, factory, ImmutableMap.of());
    }

    /** As {@link #mount(Function, Map)}, under a lower-case name. */
    public static Mount mount(String name, Function<Definition, ?> factory, Map<String, String> settings) {
        int hash = Digest.of(ByteString.copyFromUtf8(name))
                .bytes()
                .asReadOnlyByteBuffer()
                .getInt();
        return mount(
                FIRST_DERIVED_TAG + Math.floorMod(hash, DERIVED_TAGS), name, factory, ImmutableMap.copyOf(settings));
    }

    /** As {@link #mount(String, Function)}, with a chosen tag, which is its position in the order of services. */
    public static Mount mount(int tag, String name, Function<Definition, ?> factory) {
        return mount(tag, name, factory, ImmutableMap.of());
    }

    private static Mount mount(int tag, String name, Function<Definition, ?> factory, Map<String, String> settings) {
        return new Mount(tag, name, space -> new TypedService(space, factory, settings))
                .withVersions(Mount.FIRST_VERSION, dryRun(factory, settings).newestVersion());
    }

    /**
     * Makes one replica's instance of a service, with its state in a space. Only tools that run a service without a
     * group need this.
     */
    @API(status = API.Status.EXPERIMENTAL)
    public static Service define(StateSpace space, Function<Definition, ?> factory) {
        return new TypedService(space, factory, ImmutableMap.of());
    }

    /** All that a mounted service declares, in the order of its declarations; empty unless it is a typed service. */
    @API(status = API.Status.EXPERIMENTAL)
    public static List<Declaration> declarations(Mount mount) {
        return mount.factory().apply(new StateSpace(mount.name(), new Journal())) instanceof TypedService typed
                ? typed.declarations()
                : List.of();
    }

    /**
     * The commands, queries and declared events of the typed services among these mounts. {@code ProtoFile} prints them.
     *
     * @param version leaves out all that later versions add; {@link RecordCodec#NEWEST} leaves out nothing
     */
    @API(status = API.Status.EXPERIMENTAL)
    public static ApiSchema schema(List<Mount> mounts, int version) {
        ApiSchema.Builder schema = new ApiSchema.Builder();
        for (Mount mount : mounts) {
            if (mount.factory().apply(new StateSpace(mount.name(), new Journal())) instanceof TypedService typed) {
                typed.describe(schema, mount.name(), version);
            }
        }
        return schema.build();
    }

    /**
     * Checks all services of a group against its settings, as a replica does at its start.
     *
     * @throws IllegalArgumentException if no service reads a setting {@code SERVICE.NAME}, two services handle one request,
     *     or none handles a {@linkplain Definition#requires required} one
     */
    public static void check(List<Mount> mounts, Map<String, String> settings) {
        Mount.checkSettings(mounts, settings);
        MountChecks.checkRequests(MountChecks.dryRun(mounts));
    }

    /**
     * Checks the class files that these services reach, as every starting replica and {@code @SimTest} do. It logs a
     * warning about unreadable code and about hazards inside libraries. See docs/reference/determinism.md.
     *
     * @throws IllegalArgumentException with the file, line and replacement of each call whose result differs between replicas
     */
    public static void checkDeterminism(List<Mount> mounts) {
        mounts.forEach(DeterminismCheck::run);
    }

    /** The class of the object that the author of a mounted service wrote. */
    public static Class<?> implementationClass(Mount mount) {
        Service service = mount.factory().apply(new StateSpace(mount.name(), new Journal()));
        return (service instanceof Dispatcher typed ? typed.implementation() : service).getClass();
    }

    /**
     * All that a typed service holds between two commands: its maps and cells, then its timers. Empty for other services.
     * The stream reads the state as it goes, so consume it before the next command.
     */
    @API(status = API.Status.INTERNAL)
    public static Stream<StateEntry> entries(Service service) {
        return service instanceof TypedService typed
                ? Stream.concat(typed.state().entries(), typed.timers().entries())
                : Stream.empty();
    }

    /** As {@link #entries}, only the pending timers, in the order in which they fall due. */
    @API(status = API.Status.INTERNAL)
    public static List<StateEntry> timers(Service service) {
        return service instanceof TypedService typed ? typed.timers().entries().toList() : List.of();
    }

    private static TypedService dryRun(Function<Definition, ?> factory, Map<String, String> settings) {
        return new TypedService(new StateSpace("the service", new Journal()), factory, settings);
    }
}
