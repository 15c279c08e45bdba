package org.kingcobra.mac;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Instant;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.Governance;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.admin.GroupAuthority;
import org.kingcobra.bft.admin.PartyCard;
import org.kingcobra.bft.model.Address;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.mac.LedgerCommands.MintAmount;

/** A party's coins belong to its name. */
class FormerPartyNameTest {
    private final ServiceHarness group = ServiceHarness.ofParties(
            List.of("acme", "bolt", "cedar", "delta"),
            3,
            Ledger.mount(LedgerConfiguration.defaults(ClientId.AUTHORITY, 100)));

    private void decide(Consumer<GroupAuthority> change) {
        for (String party : List.of("acme", "bolt")) {
            assertThrows(
                    Governance.MoreApprovalsNeededException.class,
                    () -> change.accept(new GroupAuthority(group.client(party))));
        }
        change.accept(new GroupAuthority(group.client("cedar")));
    }

    @Test
    void onlyADeclaredReturnGetsAFormerPartysName() {
        group.advanceTo(Instant.parse("2030-01-01T00:00:00Z"));
        group.govern(new MintAmount(50, group.client("delta").id())).orThrow();
        decide(authority -> authority.expel("delta", OptionalInt.of(3), /* mayLowerF= */ false));
        PartyCard card = PartyCard.sign(
                "delta",
                ServiceHarness.identity("new key"),
                ServiceHarness.identity("new replica"),
                new Address("localhost", 1),
                group.agreedTime());

        RefusedException refusal = assertThrows(
                RefusedException.class,
                () -> new GroupAuthority(group.client("acme")).admit("delta", card, OptionalInt.of(3)));

        assertTrue(String.valueOf(refusal.getMessage()).contains("former party"), refusal::toString);
        decide(authority -> authority.readmit("delta", card, OptionalInt.of(3)));
        assertEquals(
                50,
                group.client("new key")
                        .call(new Money.Pay(group.client("acme").id(), 50))
                        .amount());
    }
}
