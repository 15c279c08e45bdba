package org.kingcobra.bft.internal.execution;

import static org.kingcobra.bft.model.Invariants.check;

import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.kingcobra.bft.crypto.Ed25519;
import org.kingcobra.bft.internal.execution.envelope.ExecutionLimits;
import org.kingcobra.bft.internal.execution.governance.Platform;
import org.kingcobra.bft.internal.execution.machine.MachineHost;
import org.kingcobra.bft.internal.schema.CodecCompiler;
import org.kingcobra.bft.internal.storage.Release;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.SignatureCheck;

/** All that is fixed when a {@link BatchExecutor} is created. The {@link Builder} describes each component. */
public record ExecutorOptions(
        ExecutionLimits rules,
        boolean isPreset,
        SignatureCheck signatures,
        Optional<Digest> historyId,
        Platform platform,
        int announcedJava,
        Release.Start start,
        int storableMebibytes,
        Consumer<ExecutionLimits> heapCheck,
        Optional<MachineHost> machineHost,
        boolean hasBreakers,
        RequestMeter meter,
        int usesToCompile) {
    /**
     * For a group whose replicas may run different releases. No service is active until a quorum has announced it
     * (rule 19), so the state depends on the batches alone.
     */
    public static Builder upgradable(ExecutionLimits rules) {
        return new Builder(rules, /* isPreset= */ false);
    }

    /** For a group whose mounts never change. Each is active from the first batch, in its newest version. */
    public static Builder preset(ExecutionLimits rules) {
        return new Builder(rules, /* isPreset= */ true);
    }

    /** Collects the options that differ from the defaults. */
    public static final class Builder {
        private final ExecutionLimits rules;
        private final boolean isPreset;
        private SignatureCheck signatures = Ed25519.fastest();
        private Optional<Digest> historyId = Optional.empty();
        private Platform platform = new Platform(Release.NUMBER, 0);
        private int announcedJava;
        private Release.Start start = Release.Start.ofNewGroup();
        private int storableMebibytes;
        private Consumer<ExecutionLimits> heapCheck = limits -> {};
        private Optional<MachineHost> machineHost = Optional.empty();
        private boolean hasBreakers = true;
        private RequestMeter meter = new RequestMeter(new PartyTimeMeter(() -> 0), List.of());
        private int usesToCompile = CodecCompiler.USES_TO_COMPILE;

        private Builder(ExecutionLimits rules, boolean isPreset) {
            this.rules = rules;
            this.isPreset = isPreset;
        }

        /** Sets the scheme for the signatures that commands carry. */
        public Builder verifyingWith(SignatureCheck check) {
            signatures = check;
            return this;
        }

        /** Sets the history. The default is the group's id. */
        public Builder inHistory(Digest id) {
            historyId = Optional.of(id);
            return this;
        }

        /**
         * Describes this replica's heap.
         *
         * @param mebibytes the highest storage limit that it can hold, which it announces
         * @param check throws if it is far too small for the limits of a state. It runs before the services are restored
         */
        public Builder holding(int mebibytes, Consumer<ExecutionLimits> check) {
            storableMebibytes = mebibytes;
            heapCheck = check;
            return this;
        }

        /** Sets this replica's feature release of Java. It is not announced if all replicas share one JVM. */
        public Builder onJava(int release, boolean isShared) {
            platform = new Platform(platform.release(), release);
            announcedJava = isShared ? 0 : release;
            return this;
        }

        /** Replaces {@link Release#NUMBER}, so that one process can hold both sides of a switch. */
        public Builder asRelease(int release) {
            platform = new Platform(release, platform.java());
            return this;
        }

        /** Sets where a release begins without an order in the state. By default, this release has created the group. */
        public Builder startingAt(Release.Start known) {
            start = known;
            return this;
        }

        /** Sets where the state machines run. By default a database gets a temporary folder. */
        public Builder hostedBy(MachineHost host) {
            machineHost = Optional.of(host);
            return this;
        }

        /**
         * For an engine that cannot vote on a circuit breaker, and whose replicas share one JVM. A handler's stack overflow
         * then fails its request, because the group would otherwise lose its state.
         */
        public Builder withoutBreakers() {
            hasBreakers = false;
            return this;
        }

        /** Sets the meter of the requests, and of the work for each party. */
        public Builder meteredBy(RequestMeter requests) {
            meter = requests;
            return this;
        }

        /** Sets after how many uses a type's codec is compiled. It changes no result. */
        public Builder compilingCodecsAfter(int uses) {
            usesToCompile = uses;
            return this;
        }

        public ExecutorOptions build() {
            return new ExecutorOptions(
                    rules,
                    isPreset,
                    signatures,
                    historyId,
                    platform,
                    announcedJava,
                    start,
                    storableMebibytes,
                    heapCheck,
                    machineHost,
                    hasBreakers,
                    meter,
                    usesToCompile);
        }
    }
}
