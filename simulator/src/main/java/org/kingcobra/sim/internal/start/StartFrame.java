package org.kingcobra.sim.internal.start;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;
import org.kingcobra.bft.internal.message.Message;
import org.kingcobra.bft.internal.message.MessageCodec;
import org.kingcobra.bft.internal.util.wire.FrameKind;
import org.kingcobra.bft.internal.util.wire.LinkHistory;
import org.kingcobra.bft.internal.util.wire.LinkWitness;

/** A frame of a start, as it crosses a link. */
record StartFrame(FrameKind kind, ByteString payload) {
    static StartFrame of(LinkWitness answer) {
        return new StartFrame(FrameKind.WITNESS, answer.toByteString());
    }

    static StartFrame of(LinkHistory announcement) {
        return new StartFrame(FrameKind.HISTORY, announcement.toByteString());
    }

    static StartFrame of(Message bootstrap) {
        return new StartFrame(FrameKind.BOOTSTRAP, MessageCodec.encode(bootstrap));
    }

    LinkWitness witness() {
        return parse(LinkWitness.parser());
    }

    LinkHistory announcement() {
        return parse(LinkHistory.parser());
    }

    private <T> T parse(Parser<T> parser) {
        try {
            return parser.parseFrom(payload);
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("expected a well-formed frame of the kind " + kind, e);
        }
    }
}
