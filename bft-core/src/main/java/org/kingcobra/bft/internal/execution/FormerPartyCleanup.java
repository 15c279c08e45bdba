package org.kingcobra.bft.internal.execution;

import com.google.common.collect.ImmutableSet;
import com.google.protobuf.ByteString;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.codec.Codec;
import org.kingcobra.bft.internal.execution.governance.PartyKeys;
import org.kingcobra.bft.internal.execution.typed.Dispatcher;
import org.kingcobra.bft.internal.storage.state.ReplicatedMap;
import org.kingcobra.bft.internal.storage.state.StateSpace;
import org.kingcobra.bft.internal.text.CoreReason;
import org.kingcobra.bft.internal.wire.FreeStorageProto;
import org.kingcobra.bft.schema.RecordCodec;

/** The maps from which the entries of a former party are being removed, as replicated state. Each clock reading does a bounded part. */
final class FormerPartyCleanup {
    /** @param next the encoded key at which it continues */
    private record Sweep(String party, String service, String map, ByteString next) {}

    private final PartyKeys parties;
    private final ReplicatedMap<String, Sweep> open;

    FormerPartyCleanup(StateSpace space, PartyKeys parties) {
        this.parties = parties;
        this.open = space.map("sweeps", Codec.STRING, RecordCodec.of(Sweep.class));
    }

    void inherit(FormerPartyCleanup old) {
        old.open.view().forEach(open::put);
    }

    /** On the authority's command. */
    Reply order(FreeStorageProto wanted, MountedServices services) {
        Set<String> maps = services.typed(wanted.getService())
                .map(Dispatcher::sweepableMaps)
                .orElse(ImmutableSet.of());
        if (!parties.hasLeft(wanted.getParty())) {
            return Reply.refused(CoreStatus.RECONFIGURATION_REFUSED, CoreReason.PARTY_HAS_NOT_LEFT.with());
        } else if (!maps.contains(wanted.getMap())) {
            return Reply.refused(
                    CoreStatus.RECONFIGURATION_REFUSED, CoreReason.NO_SUCH_MAP.with(String.join(", ", maps)));
        }
        open.put(
                String.join("/", wanted.getParty(), wanted.getService(), wanted.getMap()),
                new Sweep(wanted.getParty(), wanted.getService(), wanted.getMap(), ByteString.EMPTY));
        return Reply.DONE;
    }

    /** Removes the first sweep, and returns its next step, which puts it back unless it is done. So a sweep whose step throws ends. */
    Optional<Runnable> takeStep(MountedServices services, RequestTracker requests) {
        Optional<Map.Entry<String, Sweep>> first =
                Optional.ofNullable(open.view().firstEntry());
        first.ifPresent(entry -> open.remove(entry.getKey()));
        return first.filter(entry -> parties.hasLeft(entry.getValue().party())).map(entry -> () -> {
            Sweep sweep = entry.getValue();
            requests.admit(
                    sweep.service(),
                    "cleanup " + sweep.map(),
                    Optional.empty(),
                    () -> "the cleanup of the map " + sweep.map() + " of the service " + sweep.service());
            services.typed(sweep.service())
                    .flatMap(service -> service.sweep(sweep.map(), parties.accountOf(sweep.party()), sweep.next()))
                    .ifPresent(next ->
                            open.put(entry.getKey(), new Sweep(sweep.party(), sweep.service(), sweep.map(), next)));
        });
    }
}
