package org.kingcobra.bft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.kingcobra.bft.admin.Consent;
import org.kingcobra.bft.admin.PartyCard;
import org.kingcobra.bft.model.Address;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;

class PartyDocumentTextTest {
    private static final Identity KEY = Identities.wellKnown("key");
    private static final PartyCard CARD =
            PartyCard.sign("acme", KEY, Identities.wellKnown("replica"), Address.parse("a:1"), Instant.EPOCH);

    private static List<String> withSurplus(String note) {
        return List.of(
                note + "party: delta\n",
                note + "\n".repeat(4_096) + note.replace("acme", "delta"),
                "party: delta " + note);
    }

    @Test
    void aCardWithSurplusTextIsRefused(@TempDir Path folder) throws IOException {
        for (String text : withSurplus(CARD.text())) {
            Path file = Files.writeString(folder.resolve("card"), text);
            assertThrows(IOException.class, () -> PartyCard.read(file), text);
        }
        Path padded = Files.writeString(folder.resolve("card"), CARD.text().replace("a:1", "a:00001"));
        assertThrows(IOException.class, () -> PartyCard.read(padded));
    }

    @Test
    void aConsentWithSurplusTextIsRefused(@TempDir Path folder) throws IOException {
        ByteString signature = KEY.sign(Succession.statement(Digest.ZERO));
        Consent consent = new Consent("acme", Digest.ZERO, 1, Digest.ZERO, KEY.id(), signature, signature);
        assertEquals(consent, Consent.read(Files.writeString(folder.resolve("consent"), consent.text())));
        for (String text : withSurplus(consent.text())) {
            Path file = Files.writeString(folder.resolve("consent"), text);
            assertThrows(IOException.class, () -> Consent.read(file), text);
        }
    }

    @Test
    void aCardSurvivesAMailProgram(@TempDir Path folder) throws IOException {
        String mailed = "\uFEFF\r\n" + CARD.text().replace("\n", " \r\n\r\n  ");

        assertEquals(CARD, PartyCard.read(Files.writeString(folder.resolve("card"), mailed)));
    }
}
