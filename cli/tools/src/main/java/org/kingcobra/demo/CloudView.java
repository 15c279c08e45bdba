package org.kingcobra.demo;

import java.util.List;
import java.util.SortedMap;
import org.kingcobra.bft.ReplicaGroup.ReplicaStatus;
import org.kingcobra.mac.Supply;

/**
 * The end state of a cloud. The invariants look only at this and at the {@link Scorecard}.
 *
 * @param replicas the correct ones; none if the services ran without a group
 * @param audit all that is wrong in the ledger's books
 * @param unverified the convicted whose evidence an offline check refuses
 * @param victimGains how much each victim of a double spend has got for its proof
 * @param rivalLosses how much each rival has lost by its disputes
 */
record CloudView(
        List<ReplicaStatus> replicas,
        Supply supply,
        List<String> audit,
        List<String> unverified,
        SortedMap<String, Long> victimGains,
        SortedMap<String, Long> rivalLosses) {}
