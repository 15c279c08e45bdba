package org.kingcobra.sim.internal.group;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.internal.execution.BatchExecutor;
import org.kingcobra.bft.internal.execution.ExecutorOptions;
import org.kingcobra.bft.internal.execution.machine.MachineHost;
import org.kingcobra.sim.internal.session.Session;
import org.kingcobra.sim.internal.session.Setting;
import org.kingcobra.sim.workload.Workload;

/** The services that are installed on a group's replicas, and the executors that run them. */
public final class SimServices {
    private final SimGroup group;
    private final Setting setting;
    private final BitSet upgraded = new BitSet();
    private final List<MachineHost> machineHosts = new ArrayList<>();
    private IntFunction<Optional<Workload>> copies = replicaId -> Optional.empty();

    SimServices(SimGroup group, Setting setting) {
        this.group = group;
        this.setting = setting;
    }

    /** Whether the replica's next start runs the newest release of the services. */
    public boolean isUpgraded(int replicaId) {
        return upgraded.get(replicaId);
    }

    public void setUpgraded(int replicaId, boolean isSo) {
        upgraded.set(replicaId, isSo);
    }

    /**
     * Sets the workload from which each replica takes its mounts. The function is called at each start, and may load the
     * classes again. If its result is empty, the replica uses the group's own workload.
     */
    public void takeMountsFrom(IntFunction<Optional<Workload>> workloads) {
        copies = workloads;
    }

    /** The release that is installed on a replica, for one start. */
    List<Mount> mounts(int replicaId) {
        Session process =
                copies.apply(replicaId).map(copy -> copy.begin(setting)).orElse(group.session());
        if (group.releases().isSwitched()) {
            return process.mountsIn(group.releases().installed(replicaId));
        }
        return group.workload().isUpgraded() && !isUpgraded(replicaId) ? process.earlierMounts() : process.mounts();
    }

    /** The options that all executors of this group share. */
    public ExecutorOptions.Builder executorOptions() {
        ExecutorOptions.Builder options =
                group.workload().isUpgraded() || group.releases().isSwitched()
                        ? ExecutorOptions.upgradable(group.identities().rules())
                        : ExecutorOptions.preset(group.identities().rules());
        group.setup()
                .ifPresent(given -> options.inHistory(group.identities().historyId())
                        .holding(given.storableMebibytes(), limits -> {}));
        return options;
    }

    MachineHost newMachineHost(int replicaId) {
        machineHosts.add(MachineHost.withoutThreads(replicaId));
        return machineHosts.getLast();
    }

    public BatchExecutor newExecutor(List<Mount> mounts, ExecutorOptions.Builder options) {
        return setting.newExecutor(group.identities().envelopes().decided(), mounts, options);
    }

    /** Closes the state machines of all replicas. */
    void close() {
        machineHosts.forEach(MachineHost::close);
    }
}
