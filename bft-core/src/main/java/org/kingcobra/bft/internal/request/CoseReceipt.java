package org.kingcobra.bft.internal.request;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.protobuf.ByteString;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.kingcobra.bft.internal.util.wire.Attestation;
import org.kingcobra.bft.internal.util.wire.SignedReply;
import org.kingcobra.bft.model.ClientId;

/**
 * One replica's receipt of inclusion (RFC 9942): a COSE_Sign1 whose detached payload is the root of a batch.
 * docs/internals/formats.md has the layout. The path is not signed, so one signature serves all entries of the batch.
 *
 * @param batch the signed fields. Its replica id and root are not encoded: the key gives the first, and the path the
 *     second
 * @param path the siblings of the entry, from the leaf upwards
 */
public record CoseReceipt(
        ClientId signer, Attestation batch, int leafIndex, List<ByteString> path, ByteString signature) {
    private static final int SIGN1_TAG = 18;
    private static final int SIGN1_FIELDS = 4;
    private static final int HEADERS = 5;
    private static final int ALGORITHM = 1;
    /** Most tools do not know -19, the newer id of Ed25519. */
    private static final int EDDSA = -8;

    private static final int KEY_ID = 4;
    private static final int CWT_CLAIMS = 15;
    private static final int ISSUER = 1;
    private static final int SUBJECT = 2;
    private static final int DATA_STRUCTURE = 395;
    private static final int RFC9162_SHA256 = 1;
    private static final int PROOFS = 396;
    private static final int INCLUSION = -1;
    private static final String OWN_LABEL = "kingcobra";
    private static final int OWN_FIELDS = 4;
    private static final String ISSUER_PREFIX = OWN_LABEL + ":";
    private static final int TEXT_BYTES_MAX = 100;

    /** The receipt that a signed reply amounts to. */
    public static CoseReceipt of(ClientId signer, Attestation batch, SignedReply reply) {
        return new CoseReceipt(signer, batch, reply.getLeafIndex(), reply.getPathList(), reply.getSignature());
    }

    /** The parts of a receipt file: the signed envelope, the entry, and each signer's receipt. */
    public static List<ByteString> fileParts(ByteString envelope, BatchEntry entry, List<CoseReceipt> receipts) {
        return Stream.concat(
                        Stream.of(envelope, entry.encode()), receipts.stream().map(CoseReceipt::encode))
                .toList();
    }

    /**
     * The bytes that a replica signs for a batch: the Sig_structure of RFC 9052, section 4.4. They are longer than a
     * digest, which is what all other signatures cover. So no signature of one kind passes for one of another kind.
     */
    public static ByteString signedBytes(ClientId signer, Attestation batch) {
        return new Cbor.Writer()
                .array(SIGN1_FIELDS)
                .text("Signature1")
                .bytes(protectedHeader(signer, batch))
                .bytes(ByteString.EMPTY)
                .bytes(batch.getRoot())
                .finish();
    }

    /** Different fields give different bytes, also where they are impossible. Otherwise a relay could frame a replica. */
    private static ByteString protectedHeader(ClientId signer, Attestation batch) {
        Cbor.Writer header = new Cbor.Writer().map(HEADERS);
        header.integer(ALGORITHM).integer(EDDSA);
        header.integer(KEY_ID).bytes(signer.key());
        header.integer(CWT_CLAIMS).map(2);
        header.integer(ISSUER)
                .text(ISSUER_PREFIX + HexFormat.of().formatHex(batch.getGroup().toByteArray()));
        header.integer(SUBJECT).text(Long.toUnsignedString(batch.getSequence()));
        header.integer(DATA_STRUCTURE).integer(RFC9162_SHA256);
        return header.text(OWN_LABEL)
                .array(OWN_FIELDS)
                .unsigned(batch.getSequence())
                .unsigned(Integer.toUnsignedLong(batch.getLeafCount()))
                .bytes(batch.getChainHead())
                .bytes(batch.getHistory())
                .finish();
    }

    public ByteString encode() {
        ByteString inclusion = new Cbor.Writer()
                .array(3)
                .unsigned(batch.getLeafCount())
                .unsigned(leafIndex)
                .byteStrings(path)
                .finish();
        Cbor.Writer receipt = new Cbor.Writer().tag(SIGN1_TAG).array(SIGN1_FIELDS);
        receipt.bytes(protectedHeader(signer, batch));
        receipt.map(1).integer(PROOFS).map(1).integer(INCLUSION).byteStrings(List.of(inclusion));
        return receipt.nil().bytes(signature).finish();
    }

    /**
     * Reads a receipt of a group, and checks neither path nor signature.
     *
     * @throws IllegalArgumentException unless {@link #encode} gives exactly these bytes
     */
    public static CoseReceipt decode(ByteString bytes, ByteString group) {
        Cbor.Reader receipt = new Cbor.Reader(bytes).tag(SIGN1_TAG).array(SIGN1_FIELDS);
        Cbor.Reader header = new Cbor.Reader(receipt.bytes()).map(HEADERS);
        ClientId signer = new ClientId(
                header.integer(ALGORITHM).integer(EDDSA).integer(KEY_ID).bytes());
        header.integer(CWT_CLAIMS).map(2).integer(ISSUER).text(TEXT_BYTES_MAX);
        header.integer(SUBJECT).text(TEXT_BYTES_MAX);
        header.integer(DATA_STRUCTURE).integer(RFC9162_SHA256).text(TEXT_BYTES_MAX);
        Attestation batch = Attestation.newBuilder()
                .setGroup(group)
                .setSequence(header.array(OWN_FIELDS).unsigned(Long.MAX_VALUE))
                .setLeafCount((int) header.unsigned(Integer.MAX_VALUE))
                .setChainHead(header.bytes())
                .setHistory(header.bytes())
                .build();
        receipt.map(1).integer(PROOFS).map(1).integer(INCLUSION).array(1);
        Cbor.Reader inclusion = new Cbor.Reader(receipt.bytes()).array(3).integer(batch.getLeafCount());
        CoseReceipt decoded = new CoseReceipt(
                signer,
                batch,
                (int) inclusion.unsigned(Integer.MAX_VALUE),
                inclusion.byteStrings(Integer.SIZE),
                receipt.nil().bytes());
        checkArgument(decoded.encode().equals(bytes), "expected a header that names this group and one batch");
        return decoded;
    }
}
