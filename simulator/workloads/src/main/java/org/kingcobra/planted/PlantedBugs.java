package org.kingcobra.planted;

import com.google.common.collect.ImmutableList;
import java.util.List;

/** The list of all planted bugs. */
public final class PlantedBugs {
    public static final List<PlantedBug> ALL = ImmutableList.<PlantedBug>builder()
            .addAll(OrderingBugs.certificates())
            .addAll(OrderingBugs.shortcuts())
            .addAll(OrderingBugs.rules())
            .addAll(OrderingBugs.newRegency())
            .addAll(OrderingBugs.leaderChange())
            .addAll(OrderingBugs.reads())
            .addAll(RecoveryBugs.memory())
            .addAll(RecoveryBugs.catchingUp())
            .addAll(RecoveryBugs.restoring())
            .addAll(StoreBugs.all())
            .addAll(StoreBugs.typed())
            .addAll(OperationBugs.reconfiguration())
            .addAll(OperationBugs.logCuts())
            .addAll(OperationBugs.calls())
            .addAll(OperationBugs.reads())
            .addAll(OperationBugs.admission())
            .addAll(OperationBugs.limits())
            .addAll(OperationBugs.boots())
            .addAll(OperationBugs.releases())
            .addAll(ServiceBugs.host())
            .addAll(ServiceBugs.instancesAndTime())
            .addAll(ServiceBugs.convictions())
            .addAll(ServiceBugs.coreCommands())
            .addAll(ServiceBugs.membership())
            .addAll(ServiceBugs.keys())
            .addAll(ServiceBugs.services())
            .addAll(ServiceBugs.deadlines())
            .addAll(ServiceBugs.cases())
            .addAll(MoneyBugs.payments())
            .addAll(MoneyBugs.assets())
            .addAll(MoneyBugs.escrows())
            .addAll(MoneyBugs.statements())
            .addAll(MoneyBugs.parties())
            .addAll(MoneyBugs.customers())
            .addAll(ServiceBugs.verdicts())
            .addAll(ServiceBugs.delays())
            .build();

    private PlantedBugs() {}
}
