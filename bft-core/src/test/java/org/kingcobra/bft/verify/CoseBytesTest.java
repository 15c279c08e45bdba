package org.kingcobra.bft.verify;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.kingcobra.bft.verify.SampleReceipts.CHAIN;

import com.authlete.cbor.CBORNull;
import com.authlete.cbor.CBORTaggedItem;
import com.authlete.cbor.CBORizer;
import com.authlete.cose.COSEProtectedHeader;
import com.authlete.cose.COSESign1;
import com.authlete.cose.COSESign1Builder;
import com.authlete.cose.COSEUnprotectedHeader;
import com.authlete.cose.SigStructureBuilder;
import com.google.common.collect.ImmutableMap;
import com.google.protobuf.ByteString;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.kingcobra.bft.internal.node.client.Replies;
import org.kingcobra.bft.internal.request.BatchEntry;
import org.kingcobra.bft.internal.request.Cbor;
import org.kingcobra.bft.internal.request.CoseReceipt;
import org.kingcobra.bft.model.Identity;

/** An independent COSE library builds the layout of docs/internals/formats.md, and gets our bytes. */
class CoseBytesTest {
    private static final Identity SIGNER = Replies.REPLICAS.get(1);

    /** The sequences have each width of a CBOR integer. */
    @ParameterizedTest
    @CsvSource({
        "1, 1, 0",
        "23, 2, 1",
        "24, 3, 2",
        "255, 7, 4",
        "256, 23, 22",
        "65535, 24, 23",
        "65536, 25, 24",
        "2147483647, 5, 0",
        "4294967296, 8, 7",
        "9223372036854775807, 33, 32"
    })
    void authleteWritesTheSameBytes(long sequence, int leaves, int index) {
        SampleReceipts batch = SampleReceipts.batch(sequence, leaves);
        CoseReceipt ours = batch.receipt(SIGNER, index);
        COSEProtectedHeader header = COSEProtectedHeader.build(ImmutableMap.of(
                1,
                -8,
                4,
                SIGNER.id().key().toByteArray(),
                15,
                ImmutableMap.of(1, "kingcobra:" + CHAIN.groupId(), 2, Long.toString(sequence)),
                395,
                1,
                "kingcobra",
                List.of(sequence, leaves, SampleReceipts.HEAD.bytes().toByteArray(), new byte[0])));
        byte[] signed = new SigStructureBuilder()
                .signature1()
                .bodyAttributes(header)
                .payload(batch.tree().root().bytes().toByteArray())
                .build()
                .encode();
        byte[] inclusion = cbor(List.of(leaves, index, arrays(ours.path())));
        COSESign1 theirs = new COSESign1Builder()
                .protectedHeader(header)
                .unprotectedHeader(COSEUnprotectedHeader.build(
                        ImmutableMap.<Object, Object>of(396, ImmutableMap.of(-1, List.of(inclusion)))))
                .payload(CBORNull.INSTANCE)
                .signature(SIGNER.sign(ByteString.copyFrom(signed)).toByteArray())
                .build();

        assertArrayEquals(
                signed,
                CoseReceipt.signedBytes(SIGNER.id(), batch.attestation()).toByteArray());
        assertArrayEquals(new CBORTaggedItem(18, theirs).encode(), ours.encode().toByteArray());
        byte[] group = CHAIN.groupId().bytes().toByteArray();
        BatchEntry entry = batch.entries().get(index);
        assertArrayEquals(
                cbor(List.of(
                        group,
                        sequence,
                        entry.request().toByteArray(),
                        entry.agreedTimeMicros(),
                        entry.leaf().toByteArray())),
                entry.encode().toByteArray());
        assertEquals(
                ByteString.copyFrom(cbor(List.of(
                        "kingcobra proof 1",
                        "receipt",
                        group,
                        List.of(),
                        arrays(batch.parts(index, List.of(SIGNER)))))),
                batch.file(index, List.of(SIGNER)));
    }

    /** Authlete's CBOR 1.19 takes eight bytes for these. RFC 8949, section 4.2.1, asks for four. */
    @Test
    void numbersUpToTwoToTheThirtySecondTakeFourBytes() {
        assertEquals(
                ByteString.fromHex("1a800000001affffffff"),
                new Cbor.Writer().unsigned(1L << 31).unsigned((1L << 32) - 1).finish());
    }

    private static List<byte[]> arrays(List<ByteString> items) {
        return items.stream().map(ByteString::toByteArray).toList();
    }

    private static byte[] cbor(Object value) {
        return new CBORizer().cborize(value).encode();
    }
}
