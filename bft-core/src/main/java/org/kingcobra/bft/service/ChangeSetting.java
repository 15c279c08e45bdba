package org.kingcobra.bft.service;

import com.google.protobuf.ByteString;
import java.util.List;
import org.kingcobra.bft.Answer;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.Describe;
import org.kingcobra.bft.NamedRequest;
import org.kingcobra.bft.schema.Namespace;
import org.kingcobra.bft.schema.RecordCodec;

/** The governed command that changes a {@link GroupSetting}. Each service with such settings takes it under a name of its own. */
@Namespace("kingcobra")
public record ChangeSetting(String name, String value) {
    /** The most characters of a new value. */
    public static final int VALUE_LENGTH_MAX = 1_024;

    static final String COMMAND = ".ChangeSetting";
    static final String QUERY = ".ListSettings";

    /** A changeable setting of one service, with the text of its value. */
    public record InForce(String service, String name, String value) {}

    record ListSettings() {}

    record Settings(List<InForce> settings) {}

    /** The request to one service, for {@code GroupAuthority.proposeRequest}. */
    public ByteString requestTo(String service) {
        return new NamedRequest(
                        service + COMMAND, RecordCodec.of(ChangeSetting.class).encode(this))
                .encode();
    }

    /** Reads the changeable settings of all services. Every client that the group permits may ask. */
    public static List<InForce> active(Client client) {
        return Describe.ask(client).entries().stream()
                .filter(entry -> entry.name().equals(entry.service() + QUERY)
                        && entry.answerHashes()
                                .equals(RecordCodec.of(Settings.class).hashes()))
                .map(entry -> client.read(NamedRequest.TAG, NamedRequest.payloadFor(entry, ByteString.EMPTY)))
                .flatMap(reply -> Answer.of(reply, RecordCodec.of(Settings.class)).orThrow().settings().stream())
                .toList();
    }
}
