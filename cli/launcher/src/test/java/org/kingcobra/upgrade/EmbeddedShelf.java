package org.kingcobra.upgrade;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.DatabaseStateMachine;
import org.kingcobra.bft.GroupOptions;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.Ordered;
import org.kingcobra.bft.ReplicaGroup;
import org.kingcobra.bft.Replicas;
import org.kingcobra.bft.Reply;

/** A database machine that uses only the API of release 2. Each command replaces the part of its length, and returns the old text. */
public final class EmbeddedShelf implements DatabaseStateMachine {
    private final Context context;
    private final Map<Integer, ByteString> texts = new TreeMap<>();

    private EmbeddedShelf(Context context) {
        this.context = context;
    }

    /** Sends the further arguments as commands to the group in a folder, and stops it cleanly. */
    public static void main(String[] arguments) {
        try (ReplicaGroup group = start(Path.of(arguments[0]));
                Client client = group.client(Identities.generate())) {
            for (int i = 1; i < arguments.length; i++) {
                client.execute(arguments[i]).orThrow();
            }
        }
    }

    static ReplicaGroup start(Path folder) {
        return Replicas.embedded(4, GroupOptions.in(folder), Mount.of(EmbeddedShelf.class, EmbeddedShelf::new));
    }

    @Override
    public Reply apply(Ordered command) {
        int part = command.payload().size();
        ByteString before = texts.getOrDefault(part, ByteString.EMPTY);
        context.changed(part);
        texts.put(part, command.payload());
        return Reply.done(before);
    }

    @Override
    public Snapshot snapshot() {
        return (part, out) -> texts.getOrDefault(part, ByteString.EMPTY).writeTo(out);
    }

    @Override
    public void restore(int part, InputStream in) throws IOException {
        texts.put(part, ByteString.readFrom(in));
    }

    @Override
    public void close() {}
}
