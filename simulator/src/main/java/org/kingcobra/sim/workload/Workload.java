package org.kingcobra.sim.workload;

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

    /** Whether clients sign what services verify, beside their envelopes: they then have real keys. */
    default boolean signsDocuments() {
        return false;
    }

    /** Whether the replicas begin with {@link Session#earlierMounts}, and an operator upgrades them during the run. */
    default boolean isUpgraded() {
        return false;
    }

    /** The same with more or less to do; a workload that needs certain clients may give itself more of them. */
    Workload sized(Size size);

    /** What one run of it consists of. */
    Session begin(Setting setting);
}
