package org.kingcobra.bench.hosts;

import com.google.protobuf.ByteString;
import org.kingcobra.bft.Command;
import org.kingcobra.bft.Query;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.ServiceMap;

/** Registers that begin at 0. A write returns the previous value, so a history shows each lost or repeated write. */
public final class SwapRegisters {
    private static final Content INITIAL = new Content(0);

    public record SwapRegister(long register, long value, ByteString filler) implements Command<Content> {}

    public record ReadRegister(long register) implements Query<Content> {}

    public record Content(long value) {}

    SwapRegisters(Definition service) {
        ServiceMap<Long, Content> contents = service.map("contents", Long.class, Content.class);
        service.query(ReadRegister.class, read -> contents.getOrDefault(read.register(), INITIAL));
        service.command(SwapRegister.class, (swap, call) -> {
            Content previous = contents.getOrDefault(swap.register(), INITIAL);
            contents.put(swap.register(), new Content(swap.value()));
            return previous;
        });
    }
}
