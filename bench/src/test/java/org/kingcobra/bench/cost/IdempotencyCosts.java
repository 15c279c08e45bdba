package org.kingcobra.bench.cost;

import com.google.common.base.Strings;
import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import java.util.List;
import java.util.stream.IntStream;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.NamedRequest;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.idempotency.IdempotencyKey;
import org.kingcobra.bft.idempotency.IdempotencyService;
import org.kingcobra.bft.idempotency.IdempotencyService.RecordRefusal;
import org.kingcobra.bft.idempotency.IdempotencyService.RevokeIds;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;

/** The rows of request ids, with the longest ids and notes. */
public final class IdempotencyCosts {
    private static final Identity EVE = Identities.wellKnown("costs eve");
    private static final int TAG = NamedRequest.TAG;

    public static final ServiceCosts COMMANDS = new ServiceCosts(
                    IdempotencyService.NAME, IdempotencyService.mount(EVE.id(), List.of(EVE.id())))
            .add(
                    "record",
                    replica -> new ServiceCosts.Asked(
                            EVE,
                            TAG,
                            records(ServiceCosts.timesInAnEnvelope(
                                    records(1).get(0).size()))))
            .add("revoke", replica -> {
                Lists.partition(records(IdempotencyService.IDS_PER_KEY), 256)
                        .forEach(part -> replica.executeTogether(EVE, TAG, part).forEach(Reply::orThrow));
                return ServiceCosts.Asked.often(EVE, new RevokeIds(EVE.id()));
            });

    private IdempotencyCosts() {}

    private static List<ByteString> records(int count) {
        String note = "x".repeat(IdempotencyService.OUTCOME_BYTES_MAX);
        return IntStream.range(0, count)
                .mapToObj(i -> new IdempotencyKey(Strings.padEnd(Integer.toString(i), 128, 'x'), Digest.ZERO, 0))
                .map(key -> NamedRequest.payloadOf(new RecordRefusal(key, note, Reply.refused(CoreStatus.REFUSED))))
                .toList();
    }
}
