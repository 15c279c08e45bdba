package org.kingcobra.bft.time;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Parser;
import java.util.List;
import org.kingcobra.bft.internal.wire.NetAppend;
import org.kingcobra.bft.internal.wire.NetCommand;
import org.kingcobra.bft.internal.wire.NetDefinition;
import org.kingcobra.bft.internal.wire.NetEventId;
import org.kingcobra.bft.internal.wire.NetQuery;
import org.kingcobra.bft.model.ClientId;

/** The payloads of EventNet's commands and queries; {@link EventNetClient} sends and explains them. */
public final class EventNetCommands {
    private EventNetCommands() {}

    public static ByteString create(String name, List<ClientId> writers) {
        NetDefinition.Builder net = NetDefinition.newBuilder().setName(name);
        writers.forEach(writer -> net.addWriters(writer.key()));
        return NetCommand.newBuilder().setCreate(net).build().toByteString();
    }

    public static ByteString append(NetId net, int process, NetEvent event, List<EventId> causes) {
        NetAppend.Builder append =
                NetAppend.newBuilder().setNet(net.serial()).setProcess(process).setEvent(event.toString());
        causes.forEach(cause -> append.addCauses(encode(cause)));
        return NetCommand.newBuilder().setAppend(append).build().toByteString();
    }

    public static ByteString delete(NetId net) {
        return NetCommand.newBuilder().setDelete(net.serial()).build().toByteString();
    }

    /** A read of the net's writers and of how many events each process has recorded. */
    public static ByteString summary(NetId net) {
        return NetQuery.newBuilder().setNet(net.serial()).build().toByteString();
    }

    /** A read of the first page of one process's kept events in a range of numbers. It is refused unless the last is kept. */
    public static ByteString page(NetId net, EventId first, long lastNumber) {
        return NetQuery.newBuilder()
                .setNet(net.serial())
                .setFirst(encode(first))
                .setLastNumber(lastNumber)
                .build()
                .toByteString();
    }

    static NetEventId encode(EventId id) {
        return NetEventId.newBuilder()
                .setProcess(id.process())
                .setNumber(id.number())
                .build();
    }

    static EventId decode(NetEventId id) {
        return new EventId(id.getProcess(), id.getNumber());
    }

    /** Parses the service's own state, or a reply on which f+1 replicas agree. */
    static <M> M parseTrusted(Parser<M> parser, ByteString bytes) {
        try {
            return parser.parseFrom(bytes);
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("expected a message that this version of EventNet wrote", e);
        }
    }
}
