package org.kingcobra.bft.internal.bftsmart;

import com.google.common.base.Throwables;
import com.google.common.collect.ImmutableMap;
import com.google.common.collect.Maps;
import java.util.List;
import org.kingcobra.bft.GroupOptions;
import org.kingcobra.bft.GroupOptions.EngineSettings;
import org.kingcobra.bft.GroupStartException;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.internal.bftsmart.ArtifactSettings.Addresses;
import org.kingcobra.bft.internal.runtime.Links;
import org.kingcobra.bft.internal.runtime.ReplicaHandle;
import org.kingcobra.bft.internal.runtime.embedded.EngineProvider;
import org.kingcobra.bft.internal.runtime.embedded.LocalGroup;
import org.kingcobra.bft.model.GroupSize;

/** Starts groups on the published BFT-SMaRt artifact: all replicas in this JVM, linked over the loopback interface. */
public final class BftSmartProvider implements EngineProvider {
    static final String NAME = "bftsmart";

    /** The dependencies of this module that a project may have excluded, each with one of its classes. */
    private static final ImmutableMap<String, String> ARTIFACTS = ImmutableMap.of(
            "com.jd.blockchain:bft-smart", "bftsmart/tom/ServiceReplica.class",
            "io.netty:netty-codec", "io/netty/handler/codec/ByteToMessageDecoder.class",
            "commons-codec:commons-codec", "org/apache/commons/codec/binary/Base64.class");

    private static final int REPLICAS_MIN = 4;

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public boolean isAvailable() {
        return missingArtifacts().isEmpty();
    }

    private static List<String> missingArtifacts() {
        ClassLoader loader = BftSmartProvider.class.getClassLoader();
        return List.copyOf(Maps.filterValues(ARTIFACTS, file -> loader.getResource(file) == null)
                .keySet());
    }

    @Override
    public LocalGroup<?> start(
            List<ReplicaHandle.Self> members, List<Mount> mounts, GroupOptions options, Links clientLinks) {
        List<BftSmartReplica> replicas = members.stream()
                .map(self -> new BftSmartReplica(self, mounts, clientLinks))
                .toList();
        try {
            return new BftSmartGroup(
                    members.getFirst().genesis(), replicas, startEngine(replicas, options.settings()), options);
        } catch (GroupStartException e) {
            throw new GroupStartException("the engine " + NAME + " did not start: " + e.getMessage(), e);
        }
    }

    static BftSmartEngine startEngine(List<? extends OrderedReplica> replicas, EngineSettings settings) {
        if (replicas.size() < REPLICAS_MIN) {
            throw new GroupStartException("expected at least " + REPLICAS_MIN
                    + " replicas, as fewer tolerate no fault, got " + replicas.size());
        }
        if (!missingArtifacts().isEmpty()) {
            throw new GroupStartException("expected " + String.join(", ", missingArtifacts())
                    + " on the class path: add these dependencies to your project, or use the default engine");
        }
        try {
            return BftSmartEngine.start(
                    List.copyOf(replicas), new GroupSize(replicas.size()), settings, Addresses::free, System::nanoTime);
        } catch (GroupStartException | NoClassDefFoundError e) {
            if (Throwables.getCausalChain(e).stream().anyMatch(NoClassDefFoundError.class::isInstance)) {
                throw new GroupStartException(
                        "expected " + ARTIFACTS.keySet() + " on the class path, got " + Throwables.getRootCause(e), e);
            }
            throw e;
        }
    }
}
