package org.kingcobra.workload.market;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.ClientMemory;
import org.kingcobra.mac.Purse;

/** What one device of somebody keeps over a crash: what its client classes have written down. */
final class Device {
    private static final class Memory implements ClientMemory {
        private final List<ByteString> entries = new ArrayList<>();

        @Override
        public List<ByteString> read() {
            return List.copyOf(entries);
        }

        @Override
        public void append(ByteString entry) {
            entries.add(entry);
        }

        @Override
        public void replace(List<ByteString> others) {
            entries.clear();
            entries.addAll(others);
        }
    }

    private final Memory purse = new Memory();

    /** To be called before the client classes are made. */
    void open(Client client) {
        Purse.open(client, purse);
    }
}
