package org.kingcobra.sim.workload;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.kingcobra.bft.membership.Authority;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.sim.internal.session.OperationText;
import org.kingcobra.sim.internal.session.Session;
import org.kingcobra.sim.internal.session.Setting;
import org.kingcobra.sim.internal.session.Size;
import org.kingcobra.sim.internal.session.SpecialRun;
import org.kingcobra.sim.random.RandomStream;

/**
 * The services of a run, and the operations that its clients send. Equal settings must give equal sessions.
 *
 * <p>Replay strings and the command line find a workload by its name. For that it must be listed in
 * {@code META-INF/services}, and have a constructor without parameters.
 */
public interface Workload {
    /** The name, of lower-case letters, digits and hyphens. */
    String name();

    /**
     * The weight with which the workload is randomly selected among the others. An expensive one should have a low
     * weight.
     */
    default int lots() {
        return 1;
    }

    /** Whether the services need agreed time, so that every run must have clock readings. */
    default boolean needsTime() {
        return false;
    }

    /** Whether its commands cost much time. Half of its schedules then have no faults, so that only the load can do harm. */
    default boolean isHeavy() {
        return false;
    }

    /** The special runs that suit it. Some of its random schedules are such runs, and their invariants apply to it. */
    default Set<SpecialRun> specialRuns() {
        return Set.of();
    }

    /** Whether some runs of its handlers hang, so that the group needs circuit breakers. Its model must expect those. */
    default boolean hasRunawayHandlers() {
        return false;
    }

    /** Whether the clients sign documents that the services verify. They then have real keys. */
    default boolean signsDocuments() {
        return false;
    }

    /** Whether the replicas begin with {@link Session#earlierMounts}, and an operator upgrades them during the run. */
    default boolean isUpgraded() {
        return false;
    }

    /** Whether the group switches to the next release of KingCobra during the run. See {@link Session#mountsIn}. */
    default boolean switchesRelease() {
        return false;
    }

    /** How many times as long as the phase of faults the clients work in every third random schedule. */
    default int stretch() {
        return 1;
    }

    /** Whether an operator soon permits the clients, makes every second one a customer, and refuses all other keys. */
    default boolean hasCustomers() {
        return false;
    }

    /** The key of a client, if that is the same in every run of this {@linkplain #sizeFor size}. */
    default Optional<Identity> identity(int client, Size size) {
        return Optional.empty();
    }

    /**
     * The group's authority, whose keys are {@link #identity identities} of clients. If it has parties, they run the replicas
     * in turn, and must permit the other clients. A scenario that reconfigures the group has its own authority instead.
     *
     * @param clients the keys of the run's clients
     * @param random lets the authority vary from run to run
     */
    default Optional<Authority> authority(List<ClientId> clients, RandomStream random) {
        return Optional.empty();
    }

    /** Whether a service may throw this. Any other exception violates {@code service-never-throws}. */
    default boolean expects(Throwable thrown) {
        return false;
    }

    /** The names of the typed commands under test. A {@code @SimTest} reports each that never succeeded. */
    default List<String> commands() {
        return List.of();
    }

    /** How the page of a run shows operations; by their numbers if this is empty. */
    default Optional<OperationText> text() {
        return Optional.empty();
    }

    /** The size of a run under a scenario's load. A workload that needs certain clients may add them. */
    default Size sizeFor(Size load) {
        return load;
    }

    /** Creates the state of one run. */
    Session begin(Setting setting);

    /**
     * Runs before each schedule, so it should remember a success.
     *
     * @throws IllegalArgumentException if the class files of a service show that it is not deterministic
     */
    default void checkServices() {}
}
