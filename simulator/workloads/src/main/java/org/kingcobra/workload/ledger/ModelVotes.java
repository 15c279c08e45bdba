package org.kingcobra.workload.ledger;

import static org.kingcobra.workload.ledger.LedgerStep.check;

import com.google.protobuf.ByteString;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.kingcobra.bft.Reply;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.mac.LedgerStatus;

/** The requests of an issuer that is the authority. Each needs all of its keys. The core has its own model of proposals. */
final class ModelVotes {
    /** The proposals for which the workload has yet to send an approval, by number. */
    final TreeMap<Long, Proposal> waiting = new TreeMap<>();

    private final Map<ByteString, Set<ClientId>> voters = new LinkedHashMap<>();

    record Proposal(ClientId proposer, ByteString request) {}

    boolean isProposed(ByteString request) {
        return voters.containsKey(request);
    }

    /** Counts a vote, and returns whether the reply is the ledger's answer to the request. */
    boolean count(ByteString request, ClientId voter, Reply reply, LedgerView ledger) {
        Set<ClientId> all = voters.computeIfAbsent(request, any -> new TreeSet<>());
        all.add(voter);
        reply.proposal().ifPresent(number -> waiting.put(number, new Proposal(voter, request)));
        boolean hasRun = reply.isDone() || Stream.of(LedgerStatus.values()).anyMatch(reply::is);
        check(
                !hasRun
                        || all.containsAll(ledger.state()
                                .configuration()
                                .authority()
                                .orElseThrow()
                                .keys()),
                "a request of the authority has run with only the votes of %s",
                all);
        return hasRun;
    }
}
