package org.kingcobra.cli.history;

import java.io.PrintWriter;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.internal.execution.GroupState;
import org.kingcobra.bft.internal.execution.typed.StateEntry;
import org.kingcobra.bft.internal.execution.untyped.Service;
import org.kingcobra.bft.internal.text.SafeText;
import org.kingcobra.bft.service.Declaration;
import org.kingcobra.bft.service.Services;
import org.kingcobra.cli.JsonOutput;
import org.kingcobra.cli.JsonOutput.Raw;
import org.kingcobra.cli.UsageException;

/** The map or cell that {@code --map} prints. */
record StoredMap(String service, Declaration declaration) {
    /** Finds {@code SERVICE.NAME} before the replay, which may take long. */
    static StoredMap named(String name, List<Mount> mounts) {
        SortedMap<String, StoredMap> all = new TreeMap<>();
        for (Mount mount : mounts) {
            Services.declarations(mount).stream()
                    .filter(each -> each.kind() == Declaration.Kind.MAP || each.kind() == Declaration.Kind.CELL)
                    .forEach(each -> all.put(mount.name() + "." + each.name(), new StoredMap(mount.name(), each)));
        }
        StoredMap found = all.get(name);
        if (found == null) {
            throw new UsageException("unknown --map " + SafeText.of(name) + ": add its service with --service, or"
                    + " choose one of " + all.keySet());
        }
        return found;
    }

    /** Prints one entry at a time, in the order of the keys, and returns a sentence about the result. */
    String print(GroupState state, PrintWriter out) {
        Service active = state.activeServices().get(service);
        if (active == null) {
            return "The service " + service + " is not active after batch " + state.sequence()
                    + ": choose a later --to-batch.";
        }
        DeclaredJson json = new DeclaredJson(service, declaration);
        record Json(long batch, Raw key, Raw value) {}
        long[] printed = {0};
        StateEntry.allOf(active)
                .filter(entry -> entry.collection().equals(declaration.name()))
                .map(json::of)
                .forEach(parts -> {
                    out.print(JsonOutput.of(new Json(
                                    state.sequence(),
                                    new Raw(parts.size() == 1 ? CallDecoder.NULL : parts.getFirst()),
                                    new Raw(parts.getLast())))
                            + "\n");
                    printed[0]++;
                });
        return "Entries in " + service + "." + declaration.name() + " after batch " + state.sequence() + ": "
                + printed[0] + ".";
    }
}
