package org.kingcobra.bft.admin;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.base.Splitter;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import org.kingcobra.bft.crypto.Ed25519;
import org.kingcobra.bft.model.Address;
import org.kingcobra.bft.model.Charter;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;

/**
 * The public keys with which a party bootstraps or recovers a group (docs/tutorial/four-parties.md). Both keys have
 * signed the card. That shows that it is unaltered, but not who made it. Anybody can sign a card in any name.
 * So each founder checks that the group has its own card, and each approver of a later card names the party that has sent it.
 *
 * @param key the party's key in the authority
 * @param replicaKey the voting key of its replica, which serves one group only
 * @param address of its replica
 */
public record PartyCard(
        String party,
        ClientId key,
        ClientId replicaKey,
        Address address,
        Optional<Standby> standby,
        Instant made,
        ByteString signature,
        ByteString replicaSignature) {
    private static final PartyDocumentText FORM = new PartyDocumentText(
            "kingcobra party card 1",
            List.of("party", "key", "replicaKey", "address", "standby", "made", "signature", "replicaSignature"));

    /** A further replica of the party, which votes once it has replaced a convicted voter. */
    public record Standby(ClientId key, Address address, ByteString signature) {
        /** Its key signs this, or a party could name a rival's key. */
        private static Digest consentTo(ClientId partyKey) {
            return Digest.of(ByteString.copyFromUtf8("kingcobra standby 1").concat(partyKey.key()));
        }
    }

    /**
     * Checks the card.
     *
     * @throws IllegalArgumentException if the name is malformed, or a signature is invalid
     */
    public PartyCard {
        checkArgument(
                Charter.isName(party), "expected a party's name of at most 32 lower-case letters, digits and hyphens");
        Digest signed = FORM.digest(List.of(party, key, replicaKey, address, textOf(standby), made));
        checkArgument(
                Ed25519.fastest().verify(key, signed, signature)
                        && Ed25519.fastest().verify(replicaKey, signed, replicaSignature)
                        && standby.stream()
                                .allMatch(own ->
                                        Ed25519.fastest().verify(own.key(), Standby.consentTo(key), own.signature())),
                "the card was altered, because its keys have not signed it");
    }

    /** Makes a card. */
    public static PartyCard sign(String party, Identity key, Identity replicaKey, Address address, Instant now) {
        Optional<Standby> standby = Optional.empty();
        Instant made = now.truncatedTo(ChronoUnit.MICROS);
        Digest signed = FORM.digest(List.of(party, key.id(), replicaKey.id(), address, textOf(standby), made));
        return new PartyCard(
                party, key.id(), replicaKey.id(), address, standby, made, key.sign(signed), replicaKey.sign(signed));
    }

    /**
     * The same card with a standby, signed anew.
     *
     * @throws IllegalArgumentException unless the keys are the card's own
     */
    public PartyCard withStandby(Identity standbyKey, Address at, Identity own, Identity ownReplica) {
        Standby added = new Standby(standbyKey.id(), at, standbyKey.sign(Standby.consentTo(key)));
        Digest signed = FORM.digest(List.of(party, key, replicaKey, address, textOf(Optional.of(added)), made));
        return new PartyCard(
                party, key, replicaKey, address, Optional.of(added), made, own.sign(signed), ownReplica.sign(signed));
    }

    private static String textOf(Optional<Standby> standby) {
        return standby.map(present -> present.key().toHex() + " " + present.address() + " "
                        + HexFormat.of().formatHex(present.signature().toByteArray()))
                .orElse("none");
    }

    private static Optional<Standby> standbyOf(String text) {
        List<String> words = Splitter.on(' ').splitToList(text);
        checkArgument(
                words.size() == 3 || text.equals("none"), "expected the standby's key, address and signature, or none");
        return words.size() == 3
                ? Optional.of(new Standby(
                        PartyDocumentText.key(words.get(0)),
                        Address.parse(words.get(1)),
                        ByteString.fromHex(words.get(2))))
                : Optional.empty();
    }

    /**
     * Reads a file with a card's {@link #text}.
     *
     * @throws IOException if it cannot be read, is no card, has surplus text, or was altered
     */
    public static PartyCard read(Path file) throws IOException {
        return FORM.read(
                file,
                values -> new PartyCard(
                        values.next(),
                        PartyDocumentText.key(values.next()),
                        PartyDocumentText.key(values.next()),
                        Address.parse(values.next()),
                        standbyOf(values.next()),
                        Instant.parse(values.next()),
                        ByteString.fromHex(values.next()),
                        ByteString.fromHex(values.next())),
                PartyCard::text);
    }

    /** The contents of the card's file. They hold no secret. */
    public String text() {
        return FORM.print(List.of(party, key, replicaKey, address, textOf(standby), made, signature, replicaSignature));
    }
}
