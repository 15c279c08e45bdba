package org.kingcobra.bft.internal.runtime.embedded;

import static org.kingcobra.bft.internal.request.UntypedClient.untyped;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.stream.IntStream;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.GroupOptions;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.internal.contract.Chronicle;
import org.kingcobra.bft.internal.contract.ContractGroup;
import org.kingcobra.bft.internal.contract.ContractSupport;

/**
 * A process with a group in a folder, under load until it is killed. It prints each line that it finds ({@code =
 * line}), then {@link #READY}, then each line that the group has acknowledged ({@code + line;}).
 */
public final class GroupProcess {
    static final String READY = "ready";
    static final String FOUND = "= ";
    static final String ACKNOWLEDGED = "+ ";
    private static final int CLIENTS = 3;
    private static final int IN_FLIGHT = 40;

    private GroupProcess() {}

    public static void main(String... arguments) {
        Path folder = Path.of(arguments[0]);
        String run = arguments[1];
        ContractGroup contract = new ContractGroup(4, GroupOptions.in(folder));
        int lines = contract.lines(contract.settled().get(0).replica()).size();
        ContractSupport.assertOneHistory(contract, lines);
        contract.lines(0).forEach(line -> System.out.println(FOUND + line));
        System.out.println(READY);
        // Each process has the same clients. Their operations must not be mistaken for those of the previous process.
        List<Client> clients = IntStream.range(0, CLIENTS)
                .mapToObj(i -> contract.group.client(Identities.wellKnown("client " + i)))
                .toList();
        Semaphore room = new Semaphore(IN_FLIGHT);
        for (long i = 0; true; i++) {
            room.acquireUninterruptibly();
            String line = run + "." + i;
            var _ = untyped(clients.get((int) (i % CLIENTS)))
                    .submit(Chronicle.TAG, Chronicle.line(line))
                    .thenAccept(reply -> System.out.println(ACKNOWLEDGED + line + ";"))
                    .whenComplete((done, failed) -> room.release());
        }
    }
}
