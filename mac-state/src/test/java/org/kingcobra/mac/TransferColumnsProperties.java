package org.kingcobra.mac;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.List;
import java.util.Random;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.mac.wire.LedgerCommand;
import org.kingcobra.mac.wire.Transfer;

class TransferColumnsProperties {
    private static final List<ClientId> PEOPLE = List.of(
            Identities.wellKnown("alice").id(), Identities.wellKnown("bob").id());

    @Property(tries = 200)
    void numbersOfAnyLengthAreWrittenAsTheGeneratedCodeDoes(@ForAll long seed) {
        Random random = new Random(seed);
        TransferColumns columns = new TransferColumns(random.nextInt(3));
        Transfer.Builder expected = Transfer.newBuilder();
        for (ClientId person : PEOPLE) {
            assertEquals(expected.getReceiverTableCount(), columns.receiver(person));
            expected.addReceiverTable(person.key());
        }
        for (int i = random.nextInt(200); i >= 0; i--) {
            long serial = Math.max(1, random.nextLong() >>> (1 + random.nextInt(63)));
            int hop = random.nextInt() >>> (1 + random.nextInt(31));
            int receiver = columns.receiver(PEOPLE.get(random.nextInt(PEOPLE.size())));
            columns.add(serial, hop, receiver);
            expected.addCoins(serial).addHops(hop).addReceivers(receiver);
        }

        assertEquals(LedgerCommand.newBuilder().setTransfer(expected).build().toByteString(), columns.allOrNothing());
        assertEquals(
                LedgerCommand.newBuilder().setTransferBatch(expected).build().toByteString(), columns.each());
    }

    @Example
    void aRefusedTransferLeavesNothingInTheCommand() {
        TransferColumns columns = new TransferColumns(1);
        int alice = columns.receiver(PEOPLE.get(0));

        assertThrows(IllegalArgumentException.class, () -> columns.add(0, 0, alice));
        assertThrows(IllegalArgumentException.class, () -> columns.add(1, -1, alice));
        assertThrows(IllegalArgumentException.class, () -> columns.add(1, 0, alice + 1));
        columns.add(5, 2, alice);

        assertEquals(List.of(new Spend(new CoinId(5), 2, PEOPLE.get(0))), LedgerCommands.spends(columns.each()));
    }
}
