package org.kingcobra.bench.cost;

import com.google.common.base.Strings;
import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.idempotency.IdempotencyService;
import org.kingcobra.bft.idempotency.IdempotencyService.ExecuteOnce;
import org.kingcobra.bft.idempotency.IdempotencyService.Withdraw;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.model.Identity;

/** The rows of request ids, with the longest ids. */
public final class IdempotencyCosts {
    private static final Identity EVE = Identities.wellKnown("costs eve");
    private static final int TAG = NamedRequest.TAG;
    private static final int OLD_IDS = 16_384;

    public static final ServiceCosts COMMANDS = new ServiceCosts(
                    IdempotencyService.NAME, IdempotencyService.mount(IdempotencyService.DEFAULT_RETENTION, 16 << 20))
            .add("record", replica -> newIds())
            .add("expire", replica -> {
                for (int first = 0; first < OLD_IDS; first += 256) {
                    replica.executeTogether(EVE, TAG, records(first, 256)).forEach(Reply::orThrow);
                }
                IntStream.range(0, 66).forEach(step -> replica.advance(Duration.ofSeconds(10)));
                return newIds();
            });

    private IdempotencyCosts() {}

    private static ServiceCosts.Asked newIds() {
        int count = ServiceCosts.timesInAnEnvelope(records(0, 1).getFirst().size());
        return new ServiceCosts.Asked(EVE, TAG, records(OLD_IDS, count));
    }

    private static List<ByteString> records(int first, int count) {
        ByteString withdraw = NamedRequest.payloadOf(new Withdraw());
        return IntStream.range(first, first + count)
                .mapToObj(i -> Strings.padEnd(Integer.toString(i), 128, 'x'))
                .map(id -> NamedRequest.payloadOf(new ExecuteOnce(id, TAG, withdraw)))
                .toList();
    }
}
