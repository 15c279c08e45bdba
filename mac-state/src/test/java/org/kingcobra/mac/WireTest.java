package org.kingcobra.mac;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.kingcobra.mac.Cast.spend;

import com.google.protobuf.ByteString;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.model.Identity;

/** The bytes of every transfer. Every later version must read a signed transfer in the same way. */
class WireTest {
    private static final Identity BOB = Cast.BOB;
    private static final String BOB_KEY =
            HexFormat.of().formatHex(BOB.id().key().toByteArray());

    @Test
    void everyTransferHasItsBytes() {
        Map<String, ByteString> commands = new LinkedHashMap<>();
        String columns = "0a03ac0205" + "12020001" + "1a0100" + "2220" + BOB_KEY;
        List<Spend> spends = List.of(spend(300, 0, BOB), spend(5, 1, BOB));
        commands.put("122e" + columns, LedgerCommands.transfer(spends));
        commands.put("1a2e" + columns, LedgerCommands.transferBatch(spends));
        commands.forEach((hex, command) -> assertEquals(hex, HexFormat.of().formatHex(command.toByteArray())));
    }
}
