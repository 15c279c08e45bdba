package org.kingcobra.bft.internal.execution.governance;

import java.util.List;
import java.util.stream.Stream;
import org.kingcobra.bft.internal.codec.Codec;
import org.kingcobra.bft.internal.execution.untyped.DueWork;
import org.kingcobra.bft.internal.storage.state.Journal;
import org.kingcobra.bft.internal.storage.state.ReplicatedMap;
import org.kingcobra.bft.internal.storage.state.StateSpace;
import org.kingcobra.bft.internal.storage.store.StorageUsage;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.schema.RecordCodec;
import org.kingcobra.bft.status.ShareForecast;

/**
 * Samples the size of each share by agreed time. The samples are replicated state, so a forecast survives restarts and state
 * transfers, and a reader needs no history of its own. No decision of the group depends on them.
 */
public final class ShareGrowth {
    /** The key of the samples of a single owner, and of the authority among parties. */
    private static final String NO_PARTY = "";

    private final Journal journal;
    private final Configurations configurations;
    private final PartyKeys parties;
    private final PermittedClients permitted;
    private final Shares shares;
    private final ReplicatedMap<String, GrowthSamples> samples;

    public ShareGrowth(
            StateSpace space,
            Configurations configurations,
            PartyKeys parties,
            PermittedClients permitted,
            Shares shares) {
        this.journal = space.journal();
        this.configurations = configurations;
        this.parties = parties;
        this.permitted = permitted;
        this.shares = shares;
        samples = space.map("share-growth", Codec.STRING, RecordCodec.of(GrowthSamples.class));
    }

    /** After a batch: samples all shares if that is due, and forgets those of former parties. */
    public void endBatch(long nowMicros) {
        if (nowMicros == 0 || !samplesOf(NO_PARTY).isDue(nowMicros)) {
            return;
        }
        List<String> present = present();
        List.copyOf(samples.view().keySet()).stream()
                .filter(party -> !present.contains(party))
                .forEach(samples::remove);
        present.forEach(party ->
                samples.put(party, samplesOf(party).plus(nowMicros, storedBytes(party), capacityBytes(party))));
    }

    /** The parties in the order of their names, and then the authority or the single owner. It is empty without a storage limit. */
    public List<ShareForecast> forecasts(long nowMicros) {
        return present().stream()
                .filter(party -> journal.storage().bytesMax() != Long.MAX_VALUE)
                .map(party ->
                        samplesOf(party).forecast(nameOf(party), nowMicros, storedBytes(party), capacityBytes(party)))
                .toList();
    }

    private GrowthSamples samplesOf(String party) {
        return samples.getOrDefault(party, GrowthSamples.NONE);
    }

    private List<String> present() {
        return Stream.concat(
                        configurations.chain().newest().parties().values().stream()
                                .sorted(),
                        Stream.of(NO_PARTY))
                .toList();
    }

    private long capacityBytes(String party) {
        return shares.shareOf(party).of(journal.storage().bytesMax());
    }

    private String nameOf(String party) {
        if (parties.partyCount() == 0) {
            return permitted.isRestricted() ? ShareForecast.OWNER : ShareForecast.OPEN_GROUP;
        }
        return party.equals(NO_PARTY) ? ShareForecast.AUTHORITY : party;
    }

    /** The authority's share limits its commands, its own clients and timers without a client separately, so the largest counts. */
    private long storedBytes(String party) {
        if (parties.partyCount() == 0) {
            return journal.storage().usedBytes();
        }
        StorageUsage usage = StorageUsage.of(journal);
        long ofKeyless = party.equals(NO_PARTY)
                ? Math.max(usage.heldBy(ClientId.AUTHORITY), usage.heldBy(DueWork.NO_CLIENT))
                : 0;
        return Math.max(ofKeyless, usage.heldBy(parties.accountOf(party)));
    }
}
