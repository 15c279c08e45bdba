package org.kingcobra.bft.verify;

import static com.google.common.base.Preconditions.checkArgument;
import static org.kingcobra.bft.internal.request.UntypedClient.untyped;

import com.google.protobuf.ByteString;
import java.util.Arrays;
import java.util.List;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.authority.AuthorityCommands;
import org.kingcobra.bft.crypto.Ed25519;
import org.kingcobra.bft.internal.request.Cbor;
import org.kingcobra.bft.membership.ConfigurationChain;
import org.kingcobra.bft.model.Decoded;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.status.Conviction;
import org.kingcobra.bft.status.FaultRecord;
import org.kingcobra.bft.status.ReplicaFault;

/**
 * The one file format of receipts and of proofs against replicas, which {@code kingcobra verify} reads. docs/internals/formats.md
 * has the layout. Trust nothing in a file before {@link #verify} has accepted it.
 *
 * <pre>{@code
 * Files.write(path, ProofFile.of(fault, chain).encode().toByteArray());
 * Decoded<Proven> checked = ProofFile.verify(ByteString.copyFrom(Files.readAllBytes(path)), config.chain());
 * }</pre>
 *
 * @param chain the group's configurations after the genesis, as {@link ConfigurationChain#pages()}
 * @param parts as the kind says
 */
public record ProofFile(Kind kind, Digest group, List<ByteString> chain, List<ByteString> parts) {
    /** The largest file. It can hold a leader's largest proposal. */
    public static final int BYTES_MAX = 64 << 20;
    /** The most parts of a file, and the most pages of its chain. */
    public static final int PARTS_MAX = 1_024;
    /** The conventional file name extension. */
    public static final String EXTENSION = ".cbor";

    private static final String FORMAT_NAME = "kingcobra proof ";
    private static final String FORMAT = FORMAT_NAME + 1;
    private static final int FIELDS = 5;
    private static final int TEXT_BYTES_MAX = 23;

    /** The claim of a file, which determines its parts. */
    public enum Kind {
        /** The group gave an answer. Parts: the signed envelope, the entry, and a COSE receipt of each signer. */
        RECEIPT("receipt"),
        /** Replicas broke the ordering protocol. Each part is evidence for {@link OfflineVerifier#convicted}. */
        FAULTY_VOTES("faulty votes"),
        /** A replica signed a malformed reply, which is the only part. */
        FAULTY_REPLY("faulty reply");

        private final String label;

        Kind(String label) {
            this.label = label;
        }
    }

    /**
     * Copies the lists.
     *
     * @throws IllegalArgumentException if there is no part, or more than {@link #PARTS_MAX} parts or pages
     */
    public ProofFile {
        chain = List.copyOf(chain);
        parts = List.copyOf(parts);
        checkArgument(
                !parts.isEmpty() && parts.size() <= PARTS_MAX && chain.size() <= PARTS_MAX,
                "expected 1 to %s parts and at most as many pages, got %s and %s",
                PARTS_MAX,
                parts.size(),
                chain.size());
    }

    /** A file with a chain that must reach the configuration of each signer. */
    public static ProofFile of(Kind kind, ConfigurationChain chain, List<ByteString> parts) {
        return new ProofFile(kind, chain.groupId(), List.copyOf(chain.pages().values()), parts);
    }

    /**
     * The file of a fault that a client or an audit has found.
     *
     * @throws IllegalArgumentException unless the fault {@link ReplicaFault#isProof() is proof} by itself. A false reply is not: see {@link #fetch}
     */
    public static ProofFile of(ReplicaFault fault, ConfigurationChain chain) {
        checkArgument(fault.isProof(), "expected a fault that a third party can verify, got %s", fault.kind());
        checkArgument(
                fault.kind() != ReplicaFault.Kind.CONTRADICTS_ITS_BATCH,
                "only the group can judge a well-formed reply: fetch its conviction with ProofFile.fetch");
        return of(
                fault.kind() == ReplicaFault.Kind.SIGNED_NONSENSE ? Kind.FAULTY_REPLY : Kind.FAULTY_VOTES,
                chain,
                List.of(fault.evidence()));
    }

    /**
     * The bytes of a file that proves a conviction of the group's {@link FaultRecord}. Votes and malformed replies prove
     * themselves. Only the group's history refutes a false reply, so its file is a quorum's receipt for the record.
     *
     * @param chain the group's configurations up to the conviction, from {@code GroupAuthority.chain}
     * @throws org.kingcobra.bft.ClientException if the group does not answer
     */
    public static ByteString fetch(Client client, Conviction conviction, ConfigurationChain chain) {
        boolean isInherited =
                chain.lastWith(conviction.key()).isEmpty(); // Its evidence names the group before a recovery.
        if (isInherited || conviction.offense() == ReplicaFault.Kind.CONTRADICTS_ITS_BATCH) {
            return untyped(client)
                    .readReceipt(AuthorityCommands.TAG, AuthorityCommands.faultRecord())
                    .file();
        }
        ByteString evidence = client.evidenceOf(conviction);
        return of(
                        new ReplicaFault(
                                conviction.offense(),
                                chain.replicaKey(conviction.key()).orElseThrow(),
                                evidence),
                        chain)
                .encode();
    }

    /**
     * The file's bytes.
     *
     * @throws IllegalArgumentException if they would exceed {@link #BYTES_MAX}
     */
    public ByteString encode() {
        ByteString bytes = new Cbor.Writer()
                .array(FIELDS)
                .text(FORMAT)
                .text(kind.label)
                .bytes(group.bytes())
                .byteStrings(chain)
                .byteStrings(parts)
                .finish();
        checkArgument(bytes.size() <= BYTES_MAX, "expected at most %s bytes: write several files", BYTES_MAX);
        return bytes;
    }

    /** Reads any bytes, without copying them. The result is not verified yet. */
    public static Decoded<ProofFile> decode(ByteString bytes) {
        if (bytes.size() > BYTES_MAX) {
            return Decoded.invalid("it has more than " + BYTES_MAX + " bytes, which no receipt or proof has");
        } else if (bytes.size() < 2 || !bytes.substring(2).startsWith(ByteString.copyFromUtf8(FORMAT_NAME))) {
            return Decoded.invalid("it does not begin as a KingCobra receipt or proof does");
        }
        try {
            Cbor.Reader reader = new Cbor.Reader(bytes).array(FIELDS);
            if (!reader.text(TEXT_BYTES_MAX).equals(FORMAT)) {
                return Decoded.invalid("it has another version of the format: check it with the release that wrote it");
            }
            ProofFile file = new ProofFile(
                    kind(reader.text(TEXT_BYTES_MAX)),
                    new Digest(reader.bytes()),
                    reader.byteStrings(PARTS_MAX),
                    reader.byteStrings(PARTS_MAX));
            reader.end();
            return Decoded.valid(file);
        } catch (IllegalArgumentException e) {
            return Decoded.invalid("it is damaged or truncated: " + e.getMessage());
        }
    }

    private static Kind kind(String label) {
        return Arrays.stream(Kind.values())
                .filter(kind -> kind.label.equals(label))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("expected a kind of proof that this release knows"));
    }

    /**
     * Checks any bytes offline. One part that fails refuses the whole file.
     *
     * @param trusted the group's chain from a source other than the file, such as {@code GroupConfig.chain()}. The genesis
     *     alone is enough. A longer chain also shows which signers have been retired
     * @return the proven statement, {@link Proven.NeedsRetiredKeys}, or the reason for the refusal
     */
    public static Decoded<Proven> verify(ByteString bytes, ConfigurationChain trusted) {
        return decode(bytes).match(file -> ProofCheck.check(file, trusted, Ed25519.fastest()), Decoded::invalid);
    }
}
