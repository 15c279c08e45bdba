package org.kingcobra.cli.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.base.Throwables;
import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.court.Matter;
import org.kingcobra.court.MoneyTrail;
import org.kingcobra.court.Panel.Vote;
import org.kingcobra.mac.CoinId;

/** A judge's program that answers, fails or hangs. */
class ProgramJudgeIT {
    private static final ClientId KEY = ServiceHarness.identity("bob").id();
    private static final MoneyTrail MONEY = new MoneyTrail(
            Optional.of(new MoneyTrail.Disputed(MoneyTrail.State.IN_ESCROW, KEY, KEY, 10, "", "EUR")),
            Optional.of(new CoinId(7)),
            List.of(5L),
            Optional.empty(),
            MoneyTrail.End.MISSING);
    private static final Matter MATTER = new Matter(
            "littering",
            KEY,
            KEY,
            "Is this litter?",
            Optional.empty(),
            ByteString.EMPTY,
            Optional.empty(),
            Optional.of(MONEY));

    private static Vote judge(String script, Duration timeout) {
        return new ProgramJudge(new ExternalProgram(List.of("sh", "-c", script), timeout)).judge(MATTER);
    }

    /** The log prints each failure with its stack trace, which would say nothing about a program. */
    private static void assertFailsInOneLine(String reason, String script, Duration timeout) {
        String logged =
                Throwables.getStackTraceAsString(assertThrows(RuntimeException.class, () -> judge(script, timeout)));
        assertTrue(logged.contains(reason), logged);
        assertEquals(1, logged.lines().count(), logged);
    }

    @Test
    void programReadsTheMatterAndVotes() {
        assertEquals(Vote.UPHOLD, judge("grep -q littering && echo Uphold", Duration.ofMinutes(1)));
    }

    @Test
    void programReadsTheMoneyAndThatAHopIsMissing() {
        String money = """
                "money":{"disputed":{"state":"IN_ESCROW","payer":"%1$s","payee":"%1$s","amount":10,"reference":"","asset":"EUR"},\
                "coin":{"serial":7},"exchanges":[5],"origin":null,"end":"MISSING"}""".formatted(KEY.toHex());
        assertEquals(Vote.REJECT, judge("grep -qF '" + money + "' && echo reject", Duration.ofMinutes(1)));
    }

    @Test
    void programThatFailsOrHangsGivesNoVote() {
        assertFailsInOneLine("exited with status 3", "echo uphold; exit 3", Duration.ofMinutes(1));
        assertFailsInOneLine("expected uphold, reject or abstain", "echo guilty", Duration.ofMinutes(1));
        assertFailsInOneLine("did not exit within", "echo uphold; sleep 60", Duration.ofMillis(200));
    }
}
