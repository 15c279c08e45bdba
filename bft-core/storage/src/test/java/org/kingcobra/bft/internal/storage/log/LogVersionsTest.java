package org.kingcobra.bft.internal.storage.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.Maps;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.kingcobra.bft.internal.storage.Release;
import org.kingcobra.bft.internal.wire.SegmentProto;

class LogVersionsTest extends LogScene {
    @ParameterizedTest
    @ValueSource(ints = {Release.NUMBER + 1, Release.NUMBER + 2})
    void aSegmentOfALaterReleaseIsRefusedAndNoFileChanges(int release) throws InvalidProtocolBufferException {
        live();
        syncAll();
        String file = SegmentWriter.file(0);
        Frame opening = Frame.at(storage.read(file), 0, Frame.OPENING).orElseThrow();
        ByteString header = SegmentProto.parseFrom(opening.payload()).toBuilder()
                .setFormat(release + 1)
                .build()
                .toByteString();
        storage.delete(file);
        storage.append(
                file,
                Frame.of(opening.kind(), opening.position(), opening.previous(), header)
                        .encode(Frame.OPENING));
        Map<String, ByteString> before = Maps.toMap(storage.files(), storage::read);

        String message = assertThrows(LaterLogException.class, this::open).toString();

        assertTrue(message.contains("No file was changed: use release " + release), message);
        assertEquals(before, Maps.toMap(storage.files(), storage::read));
    }
}
