package org.kingcobra.bft.admin;

import com.google.protobuf.ByteString;
import org.kingcobra.bft.Answer;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.ClientException;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.NotSentException;
import org.kingcobra.bft.Query;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.Request;
import org.kingcobra.bft.internal.util.CallScope;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.schema.ApiSchema;
import org.kingcobra.bft.schema.Namespace;
import org.kingcobra.bft.schema.RecordCodec;

/**
 * The query by which a group describes its typed services, each at its active version. {@link #ask} sends it.
 *
 * <p>Replicas answer it only as an unordered read, and refuse an ordered one as {@link CoreStatus#UNKNOWN_REQUEST}. So
 * the encoding of a schema is no part of the state.
 *
 * @param page from 0
 */
@Namespace("kingcobra")
public record Describe(int page) implements Query<Describe.Page> {
    /** The size of a full page, in bytes. */
    public static final int PAGE_BYTES = 16_000;

    private static final int TRIES = 50;

    /**
     * One page of the encoded {@link ApiSchema}.
     *
     * @param whole the digest of all pages together
     * @param bytes {@link #PAGE_BYTES} of them, or fewer on the last page
     */
    public record Page(Digest whole, ByteString bytes) {}

    /**
     * Asks a group for its schema. It repeats a read that the replicas did not answer alike or in time.
     *
     * @throws NotSentException if that keeps happening, as it does with the engine {@code bftsmart}
     * @throws RefusedException if the group does not permit the client
     * @throws ClientException as {@link Client#call(Request)} does
     */
    public static ApiSchema ask(Client client) {
        return CallScope.current().run(() -> readPages(client));
    }

    private static ApiSchema readPages(Client client) {
        ByteString bytes = ByteString.EMPTY;
        int failures = 0;
        while (failures < TRIES) {
            Answer<Page> answer =
                    client.submit(new Describe(bytes.size() / PAGE_BYTES)).join();
            if (answer.is(CoreStatus.UNKNOWN_REQUEST)) {
                failures++;
                continue;
            }
            Page page = answer.orThrow();
            bytes = bytes.concat(page.bytes());
            if (page.bytes().size() < PAGE_BYTES) {
                if (Digest.of(bytes).equals(page.whole())) {
                    return Answer.of(Reply.done(bytes), RecordCodec.of(ApiSchema.class))
                            .orThrow();
                }
                bytes = ByteString.EMPTY; // The group has switched a version between two pages.
                failures++;
            }
        }
        throw new NotSentException("the replicas did not return matching service descriptions in time, after " + TRIES
                + " attempts: try again, or check the group's status");
    }
}
