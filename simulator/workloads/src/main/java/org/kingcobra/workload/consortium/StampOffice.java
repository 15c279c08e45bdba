package org.kingcobra.workload.consortium;

import java.util.List;
import org.kingcobra.bft.internal.codec.Codec;
import org.kingcobra.bft.internal.storage.state.ReplicatedMap;
import org.kingcobra.bft.internal.storage.state.StateSpace;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.ServiceCell;
import org.kingcobra.bft.service.Services;
import org.kingcobra.workload.consortium.FactoringApi.InvoiceChanged;
import org.kingcobra.workload.consortium.FactoringApi.ListStamps;
import org.kingcobra.workload.consortium.FactoringApi.Reason;
import org.kingcobra.workload.consortium.FactoringApi.Stamp;
import org.kingcobra.workload.consortium.FactoringApi.StampList;

/** The second service. {@link Factoring} calls it, and it hears that service's events. */
final class StampOffice {
    StampOffice(Definition service, Hotfix hotfix) {
        // A low-level map is outside the storage quotas, so the model need not charge for stamps.
        ReplicatedMap<Long, String> stamps =
                Services.unwrap(service, StateSpace.class).map("stamps", Codec.LONG, Codec.STRING);
        ServiceCell<Long> heard = service.cell("heard", Long.class, 0L);
        long sign = hotfix == Hotfix.OF_STATE ? -1 : 1;
        service.on(InvoiceChanged.class, (changed, call) -> {
            heard.update(old -> old + sign);
            call.require(!changed.remark().equals(InvoiceChanged.VOID), Reason.AS_ASKED);
        });
        service.action(Stamp.class, (stamp, call) -> {
            call.require(call.advanced().caller().isPresent(), Reason.NOT_YOURS);
            stamps.put((long) stamps.size(), Factoring.party(call) + stamp.text());
            stamp.ending().happen();
        });
        service.publicly()
                .query(
                        ListStamps.class,
                        query -> new StampList(
                                List.copyOf(stamps.view().values()),
                                hotfix == Hotfix.OF_ANSWERS ? -1 : sign * heard.get()));
    }
}
