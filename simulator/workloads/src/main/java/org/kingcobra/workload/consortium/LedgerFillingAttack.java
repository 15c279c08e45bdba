package org.kingcobra.workload.consortium;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.mac.Ledger;
import org.kingcobra.mac.LedgerCommands.Mint;
import org.kingcobra.mac.LedgerCommands.OpenEscrow;
import org.kingcobra.mac.LedgerCommands.Transfer;
import org.kingcobra.mac.LedgerQueries.HoldingsOf;

/** A rich key of the hostile party, which sends dust and fills its storage quota. No model follows its money. */
record LedgerFillingAttack(CommerceClients merchants, Identity key) {
    private static final int ACCOUNT_ROUNDS_MAX = 12;
    private static final int ESCROWS_MAX = 32;

    /** Gives a victim more cents than an account keeps apart. */
    void sendDust(ClientId victim) {
        for (int round = 0; round < 2; round++) {
            Transfer dust = newCents(count -> Collections.nCopies(count, victim));
            ByteString payload = merchants
                    .oracle()
                    .announce(
                            NamedRequest.payloadOf(dust),
                            new CommerceOracle.Dust(victim, dust.spends().size()));
            merchants.call(key, NamedRequest.TAG, payload);
        }
    }

    /** Opens escrows that all end at the same time. */
    void floodEscrows() {
        long deadlineMicros = merchants.testedGroup().state().agreedTimeMicros() + ModelSales.DAY_MICROS;
        List<ClientId> payees = newClients(ESCROWS_MAX);
        boolean isAdmitted = true;
        for (int i = 0; isAdmitted && i < ESCROWS_MAX; i++) {
            isAdmitted = merchants
                    .send(key, new OpenEscrow(payees.get(i), 1, deadlineMicros))
                    .isDone();
        }
    }

    /** Pays a cent each to new clients, whose accounts stay for ever. */
    void floodAccounts() {
        boolean isAdmitted = true;
        for (int round = 0; isAdmitted && round < ACCOUNT_ROUNDS_MAX; round++) {
            isAdmitted = merchants.send(key, newCents(this::newClients)).isDone();
        }
    }

    private List<ClientId> newClients(int count) {
        GroupUnderTest group = merchants.testedGroup();
        List<Identity> keys = Stream.generate(group::newKey).limit(count).toList();
        group.state().requester(key.id()).party().ifPresent(party -> group.permit(party, keys));
        return Lists.transform(keys, Identity::id);
    }

    /** Fills the attacker's account with cents, and returns the command that gives them away. */
    private Transfer newCents(IntFunction<List<ClientId>> drawReceivers) {
        Iterator<ClientId> receivers = drawReceivers.apply(Ledger.COINS_MAX).iterator();
        HoldingsOf holdings = new HoldingsOf(key.id());
        merchants.govern(new Mint(
                1, Ledger.COINS_MAX - merchants.testedGroup().read(holdings).size(), key.id()));
        return new Transfer(merchants.testedGroup().read(holdings).stream()
                .filter(coin -> coin.value() == 1)
                .map(coin -> coin.to(receivers.next()))
                .toList());
    }
}
