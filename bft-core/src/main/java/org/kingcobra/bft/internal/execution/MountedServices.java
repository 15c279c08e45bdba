package org.kingcobra.bft.internal.execution;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.collect.ImmutableList;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import org.kingcobra.bft.Context.StakeRegistry;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.Service;
import org.kingcobra.bft.state.Journal;
import org.kingcobra.bft.state.StateSpace;

/** The services of one replica, in mount order: ascending tags. Each sees those below it. */
final class MountedServices {
    private record Mounted(int tag, StateSpace space, Service service) {}

    private final ImmutableList<Mounted> mounted;
    private final List<StateSpace> spaces;

    MountedServices(List<Mount> mounts, Journal journal) {
        List<Mount> ordered = new ArrayList<>(mounts);
        ordered.sort(Comparator.comparingInt(Mount::tag));
        Set<Integer> tags = new TreeSet<>();
        Set<String> names = new TreeSet<>(List.of(HostState.NAME));
        ImmutableList.Builder<Mounted> services = ImmutableList.builder();
        for (Mount mount : ordered) {
            checkArgument(tags.add(mount.tag()), "two services are mounted under tag %s", mount.tag());
            checkArgument(names.add(mount.name()), "two services are named %s", mount.name());
            StateSpace space = new StateSpace(mount.name(), journal);
            services.add(new Mounted(mount.tag(), space, mount.factory().apply(space)));
        }
        mounted = services.build();
        spaces = mounted.stream().map(Mounted::space).toList();
    }

    int count() {
        return mounted.size();
    }

    Service at(int position) {
        return mounted.get(position).service;
    }

    String name(int position) {
        return mounted.get(position).space.name();
    }

    /** Whether all that the service changes can be taken back. */
    boolean isJournaled(int position) {
        return mounted.get(position).space.isJournaled();
    }

    /** Where the service with this tag stands, if one does. */
    OptionalInt position(int tag) {
        for (int i = 0; i < mounted.size(); i++) {
            if (mounted.get(i).tag == tag) {
                return OptionalInt.of(i);
            }
        }
        return OptionalInt.empty();
    }

    /** Where the service of this class is mounted below a position. */
    int below(int position, Class<? extends Service> type) {
        for (int i = 0; i < position; i++) {
            if (type.isInstance(at(i))) {
                return i;
            }
        }
        throw new IllegalStateException("no " + type.getSimpleName() + " is mounted below "
                + (position < count() ? mounted.get(position).space.name() : "the host"));
    }

    /** The first service below a position that knows what clients have at stake. */
    Optional<StakeRegistry> stakesBelow(int position) {
        for (int i = 0; i < position; i++) {
            if (at(i) instanceof StakeRegistry registry) {
                return Optional.of(registry);
            }
        }
        return Optional.empty();
    }

    List<StateSpace> spaces() {
        return spaces;
    }
}
