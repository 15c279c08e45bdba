package org.kingcobra.bench.cost;

import static org.kingcobra.bench.cost.ServiceCosts.Asked.often;

import com.google.protobuf.ByteString;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.testing.ServiceHarness;
import org.kingcobra.bft.time.EventId;
import org.kingcobra.bft.time.EventNetRequests;
import org.kingcobra.bft.time.EventNetRequests.AppendEvent;
import org.kingcobra.bft.time.EventNetRequests.CreateNet;
import org.kingcobra.bft.time.EventNetRequests.DeleteNet;
import org.kingcobra.bft.time.EventNetRequests.GetEvents;
import org.kingcobra.bft.time.EventNetService;
import org.kingcobra.bft.time.NetEvent;
import org.kingcobra.bft.time.NetId;

/** EventNet's rows, on a net with as many processes as it may have. */
public final class EventNetCosts {
    private static final Identity EVE = Identities.wellKnown("costs eve");
    private static final int PROCESSES = EventNetRequests.PROCESSES_MAX;
    private static final NetId NET = new NetId(1);
    private static final NetEvent SMALL = NetEvent.of("e");
    private static final NetEvent LARGE = new NetEvent("e", Collections.nCopies(500, "p"), List.of());
    private static final CreateNet CREATE = new CreateNet("net", Collections.nCopies(PROCESSES, EVE.id()));

    public static final ServiceCosts COMMANDS = new ServiceCosts("eventnet", EventNetService.mount())
            .add("create", replica -> often(EVE, CREATE))
            .add("append, longest text", replica -> {
                create(replica);
                return often(EVE, new AppendEvent(NET, 0, LARGE, List.of()));
            })
            .add("append, most causes", replica -> {
                create(replica);
                appendToAll(replica, List.of());
                appendToAll(replica, ofOthers(1));
                return often(EVE, new AppendEvent(NET, 0, SMALL, ofOthers(2)));
            })
            .add("read events", replica -> {
                fill(replica);
                return often(EVE, new GetEvents(NET, new EventId(0, 1), 120));
            })
            .add("delete", replica -> {
                fill(replica);
                return often(EVE, new DeleteNet(NET));
            });

    private EventNetCosts() {}

    private static void create(ServiceHarness replica) {
        replica.client(EVE).call(CREATE);
    }

    private static void fill(ServiceHarness replica) {
        create(replica);
        for (int round = 0; round < 120; round++) {
            replica.executeTogether(EVE, NamedRequest.TAG, appends(List.of())).forEach(Reply::orThrow);
        }
    }

    private static List<ByteString> appends(List<EventId> causes) {
        return IntStream.range(0, PROCESSES)
                .mapToObj(process -> NamedRequest.payloadOf(new AppendEvent(NET, process, SMALL, causes)))
                .toList();
    }

    private static void appendToAll(ServiceHarness replica, List<EventId> causes) {
        appends(causes)
                .forEach(command ->
                        replica.execute(EVE, NamedRequest.TAG, command).orThrow());
    }

    private static List<EventId> ofOthers(long number) {
        return IntStream.range(1, PROCESSES)
                .mapToObj(process -> new EventId(process, number))
                .toList();
    }
}
