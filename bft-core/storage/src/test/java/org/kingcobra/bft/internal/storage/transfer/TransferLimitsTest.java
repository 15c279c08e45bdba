package org.kingcobra.bft.internal.storage.transfer;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.Maps;
import com.google.protobuf.ByteString;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.internal.message.Certificate;
import org.kingcobra.bft.internal.message.SignedKind;
import org.kingcobra.bft.internal.message.Slot;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.GroupSize;

class TransferLimitsTest {
    private static final Slot FAR = new Slot(Long.MAX_VALUE, Long.MAX_VALUE, Long.MAX_VALUE);
    private static final Certificate OF_ALL = new Certificate(
            SignedKind.ACCEPT,
            FAR,
            Digest.ZERO,
            ImmutableSortedMap.copyOf(Maps.toMap(
                    IntStream.range(0, GroupSize.MAX_REPLICAS).boxed().toList(), id -> zeros(64))));

    private static ByteString zeros(int bytes) {
        return ByteString.copyFrom(new byte[bytes]);
    }

    @Test
    void theLargestMessagesOfAStateTransferDecode() {
        List<Digest> digests = Collections.nCopies(Manifest.DIGESTS_MAX, Digest.ZERO);
        for (TransferMessage message : List.of(
                new TransferMessage.NewestCheckpoint(Optional.of(OF_ALL)),
                new TransferMessage.FoundManifest(1, new Manifest(zeros(1), digests.size(), digests)))) {
            assertEquals(Optional.of(message), TransferCodec.decode(TransferCodec.encode(message)));
        }
    }
}
