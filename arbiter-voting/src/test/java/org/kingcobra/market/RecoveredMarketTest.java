package org.kingcobra.market;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.GroupOptions;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.ReplicaGroup;
import org.kingcobra.bft.Replicas;
import org.kingcobra.bft.admin.Backups;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.mac.Ledger;
import org.kingcobra.mac.LedgerConfiguration;
import org.kingcobra.market.MarketCommands.CreateQueue;
import org.kingcobra.market.MarketCommands.Enqueue;
import org.kingcobra.market.MarketCommands.MakeSuggestion;

@Tag("full")
class RecoveredMarketTest {
    private static final Identity ALICE = Identities.wellKnown("alice");

    /** Otherwise a decision or an acknowledgment that was meant for a lost entry would hit a new one. */
    @Test
    void theNumbersOfLostSuggestionsAndItemsAreNotGivenOutAgain(@TempDir Path folder) throws Exception {
        Mount[] mounts = {
            Ledger.mount(LedgerConfiguration.defaults(ALICE.id(), 100).withGrant(MarketService.TAG)),
            MarketService.mount(ALICE.id())
        };
        Enqueue job = new Enqueue("jobs", ByteString.copyFromUtf8("a job"));
        long lostSuggestion;
        long lostItem;
        try (ReplicaGroup old = Replicas.embedded(1, mounts)) {
            Client alice = old.client(ALICE);
            alice.call(new CreateQueue("jobs", 4));
            Backups.take(old, folder.resolve("backup"));
            lostSuggestion = alice.call(new MakeSuggestion("lost"));
            lostItem = alice.call(job).number();
        }
        GroupOptions options = GroupOptions.in(folder.resolve("new"));
        Backups.recover(folder.resolve("backup"), 1, options, mounts);
        try (ReplicaGroup recovered = Replicas.embedded(1, options, mounts)) {
            Client alice = recovered.client(ALICE);
            assertTrue(alice.call(new MakeSuggestion("new")) > lostSuggestion);
            long item = alice.call(job).number();
            assertTrue(item > lostItem);
            assertTrue(alice.call(job).number() > item);
        }
    }
}
