package org.kingcobra.sim.workload;

import java.util.Optional;
import org.kingcobra.bft.model.Identity;

/**
 * Services and who asks them for what. Equal settings give equal sessions. To be found by name, in replay strings and on the
 * command line, a workload is named in {@code META-INF/services} and has a constructor without parameters.
 */
public interface Workload {
    /** A lower-case word. */
    String name();

    Size size();

    /** How often it is drawn beside others: what costs much is not needed each time to try the protocol below it. */
    default int lots() {
        return 1;
    }

    /** Whether nothing much happens in it where no replica tells its clock. */
    default boolean needsTime() {
        return false;
    }

    /** Whether its commands cost much time. Half of its schedules then have no faults, so that only the load can do harm. */
    default boolean isHeavy() {
        return false;
    }

    /** Whether clients sign what services verify, beside their envelopes: they then have real keys. */
    default boolean signsDocuments() {
        return false;
    }

    /** Whether the replicas begin with {@link Session#earlierMounts}, and an operator upgrades them during the run. */
    default boolean isUpgraded() {
        return false;
    }

    /** The key of a client, if that is the same in every run. */
    default Optional<Identity> identity(int client) {
        return Optional.empty();
    }

    /** Whether a service may throw this. Any other exception violates I17. */
    default boolean expects(Throwable thrown) {
        return false;
    }

    /** How the page of a run shows operations; by their numbers if this is empty. */
    default Optional<OperationText> text() {
        return Optional.empty();
    }

    /** The same with more or less to do; a workload that needs certain clients may give itself more of them. */
    Workload sized(Size size);

    /** What one run of it consists of. */
    Session begin(Setting setting);
}
