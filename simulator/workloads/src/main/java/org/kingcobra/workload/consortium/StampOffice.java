package org.kingcobra.workload.consortium;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.ServiceCell;
import org.kingcobra.bft.state.Journal;
import org.kingcobra.bft.state.MalformedStateException;
import org.kingcobra.bft.state.MerkleLog;
import org.kingcobra.bft.state.Page;
import org.kingcobra.bft.state.ReplicatedCollection;
import org.kingcobra.workload.consortium.FactoringApi.InvoiceChanged;
import org.kingcobra.workload.consortium.FactoringApi.ListStamps;
import org.kingcobra.workload.consortium.FactoringApi.Reason;
import org.kingcobra.workload.consortium.FactoringApi.Stamp;
import org.kingcobra.workload.consortium.FactoringApi.StampList;

/** The second service. {@link Factoring} calls it, and it hears that service's events. Its log gives backups a tile store. */
final class StampOffice implements ReplicatedCollection, Journal.Undoable {

    private final MerkleLog stamps;

    StampOffice(Definition service, Hotfix hotfix) {
        Journal journal = service.space().journal();
        stamps = MerkleLog.withTileFiles(journal);
        service.space().add("stamps", this);
        ServiceCell<Long> heard = service.cell("heard", Long.class, 0L);
        long sign = hotfix == Hotfix.OF_STATE ? -1 : 1;
        service.on(InvoiceChanged.class, (changed, call) -> {
            heard.update(old -> old + sign);
            call.require(!changed.remark().equals(InvoiceChanged.VOID), Reason.AS_ASKED);
        });
        service.action(Stamp.class, (stamp, call) -> {
            call.require(call.caller().isPresent(), Reason.NOT_YOURS);
            byte[] block = (Factoring.party(call) + stamp.text()).getBytes(StandardCharsets.UTF_8);
            journal.record(this, 0, stamps.size());
            stamps.append(block, block.length);
            stamp.ending().happen();
        });
        service.query(
                ListStamps.class,
                query -> new StampList(
                        LongStream.range(0, stamps.size())
                                .mapToObj(index -> new String(stamps.block(index), StandardCharsets.UTF_8))
                                .toList(),
                        hotfix == Hotfix.OF_ANSWERS ? -1 : sign * heard.get()));
    }

    @Override
    public void undo(long index, long oldNumber, @Nullable Object key, @Nullable Object oldValue) {
        stamps.truncate(oldNumber);
    }

    @Override
    public List<Page> pages() {
        return stamps.pages();
    }

    @Override
    public void restore(List<Page> pages) throws MalformedStateException {
        stamps.restore(pages);
    }
}
