package org.kingcobra.bft.admin;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.kingcobra.bft.Succession;
import org.kingcobra.bft.crypto.Ed25519;
import org.kingcobra.bft.model.Charter;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;

/**
 * One party's statement that it has rebuilt a lost group's state, and accepts a successor (docs/how-to/recover.md).
 *
 * @param successor the new group's id, which covers the cards and that state
 * @param sequence the last recovered batch. Like the state's digest, it only helps to explain a different id
 * @param key the party's key in the old group, or the key on its card if it has none
 * @param signature that key's signature of {@link Succession#statement}
 * @param vote the signature of the new group's first checkpoint, by the party's new replica
 */
public record Consent(
        String party,
        Digest successor,
        long sequence,
        Digest state,
        ClientId key,
        ByteString signature,
        ByteString vote) {
    private static final PartyDocumentText FORM = new PartyDocumentText(
            "kingcobra consent 1", List.of("party", "successor", "batch", "state", "key", "signature", "vote"));

    /**
     * Checks the consent, as far as that needs no cards.
     *
     * @throws IllegalArgumentException if the name is malformed, or the signature is invalid
     */
    public Consent {
        checkArgument(
                Charter.isName(party) && Ed25519.fastest().verify(key, Succession.statement(successor), signature),
                "the consent was altered, because its key has not signed it");
    }

    /**
     * Reads a file with a consent's {@link #text}.
     *
     * @throws IOException if it cannot be read, is no consent, has surplus text, or was altered
     */
    public static Consent read(Path file) throws IOException {
        return FORM.read(
                file,
                values -> new Consent(
                        values.next(),
                        new Digest(ByteString.fromHex(values.next())),
                        Long.parseLong(values.next()),
                        new Digest(ByteString.fromHex(values.next())),
                        PartyDocumentText.key(values.next()),
                        ByteString.fromHex(values.next()),
                        ByteString.fromHex(values.next())),
                Consent::text);
    }

    /** The contents of the consent's file. They hold no secret. */
    public String text() {
        return FORM.print(List.of(party, successor, sequence, state, key, signature, vote));
    }
}
