package org.kingcobra.sim.internal.actors;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.authority.AuthorityCommands;
import org.kingcobra.bft.internal.execution.GroupState;
import org.kingcobra.bft.internal.wire.AuthorityCommandProto;
import org.kingcobra.bft.internal.wire.AuthorityProto;
import org.kingcobra.bft.internal.wire.ClientPolicyProto;
import org.kingcobra.bft.internal.wire.LiftProto;
import org.kingcobra.bft.internal.wire.ReconfigureProto;
import org.kingcobra.bft.internal.wire.UpgradeProto;
import org.kingcobra.bft.membership.Authority;
import org.kingcobra.bft.membership.Configuration;
import org.kingcobra.bft.membership.ConfigurationChain;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.GroupSize;
import org.kingcobra.bft.status.Conviction;
import org.kingcobra.bft.status.ServiceStatus;
import org.kingcobra.sim.random.RandomStream;

/**
 * Generates the commands of the authority. Most fit the group, and the others have one flaw. For {@code REQUEST} and
 * {@code FREE_STORAGE}, the result is an empty command.
 */
record AuthorityCommandGenerator(RandomStream random, ReplayMaterial material, Supplier<ClientId> newKey) {
    private static final int VOTERS_TYPICAL_MAX = 7;

    private boolean onceIn(int times) {
        return random.below(times) == 0;
    }

    AuthorityCommandProto draw(AuthorityCommandProto.CommandCase verb, GroupState group) {
        ConfigurationChain chain = group.configurations();
        AuthorityCommandProto.Builder command = AuthorityCommandProto.newBuilder()
                .setConfiguration(chain.newest().number() + (onceIn(12) ? random.below(3) - 1 : 0));
        switch (verb) {
            case RECONFIGURE -> command.setReconfigure(change(group));
            case AUTHORITY -> {
                command.setAuthority(successor(chain));
                (onceIn(12) ? material.configuration(chain) : chain.newest())
                        .authority()
                        .filter(present -> !present.parties().isEmpty())
                        .ifPresent(present -> command.getReplacedBuilder()
                                .addAllKeys(Lists.transform(present.keys(), ClientId::key))
                                .setThreshold(present.threshold())
                                .addAllParties(present.parties().values()));
                command.getAuthority().getPartiesList().stream()
                        .filter(party ->
                                !chain.newest().parties().containsValue(party) && command.getConfiguration() % 2 == 0)
                        .findFirst()
                        .ifPresent(command::setReturning);
                if (command.hasReplaced() && onceIn(3)) {
                    command.setLostKeyOf(random.pick(command.getReplaced().getPartiesList()));
                }
            }
            case CLIENT_POLICY ->
                command.setClientPolicy(ClientPolicyProto.newBuilder().setRestricted(onceIn(2)));
            case SUSPEND -> command.setSuspend("party-" + random.below(4));
            case LIFT_SUSPENSION -> command.setLiftSuspension("party-" + random.below(4));
            case RETRACT -> command.setRetract(true);
            case UPGRADE -> command.setUpgrade(upgrade(group));
            case LIFT -> command.setLift(lift(group));
            case ERASE -> command.setErase(true);
            case RESUME -> command.setResume(true);
            default -> command.clearCommand();
        }
        return command.build();
    }

    /** The key, rarely without its first byte. */
    private ByteString cut(ClientId key) {
        return key.key().substring(onceIn(25) ? 1 : 0);
    }

    private ReconfigureProto change(GroupState group) {
        ConfigurationChain chain = group.configurations();
        Configuration now = chain.newest();
        ReconfigureProto.Kind kind = kindOfChange(group);
        boolean adds = kind != ReconfigureProto.Kind.MOVE && kind != ReconfigureProto.Kind.REMOVE;
        int free = IntStream.iterate(random.below(2), id -> id + 1)
                .filter(id -> now.holder(id).isEmpty())
                .findFirst()
                .orElseThrow();
        int replicaId =
                adds == onceIn(10) ? random.pick(List.copyOf(now.members().keySet())) : free;
        ClientId used = onceIn(2) ? material.key(chain) : anyHolder(chain);
        int predecessor = random.pick(List.copyOf(now.members().keySet()));
        String party = now.holder(replicaId)
                .or(() -> now.holder(predecessor))
                .orElseThrow()
                .party();
        return ReconfigureProto.newBuilder()
                .setPredecessor(predecessor)
                .setKind(kind)
                .setParty(onceIn(12) ? "" : !now.parties().isEmpty() && onceIn(4) ? "party-" + random.below(4) : party)
                .setReplica(onceIn(40) ? GroupSize.MAX_REPLICAS : replicaId)
                .setKey(cut(onceIn(4) ? used : newKey.get()))
                .setAddress(random.pick(List.of("", "", "a:1", "a:1", "b:2", "b:2", "c:3", "c 3")))
                .setMayLowerF(onceIn(now.voters().size() > 4 ? 2 : 6))
                .build();
    }

    private ClientId anyHolder(ConfigurationChain chain) {
        return material.configuration(chain)
                .authority()
                .map(held -> random.pick(held.keys()))
                .orElseGet(() -> material.key(chain));
    }

    /** The generator keeps the group at a size at which its f often changes. */
    private ReconfigureProto.Kind kindOfChange(GroupState group) {
        int members = group.configurations().newest().members().size();
        if (onceIn(60)) {
            return ReconfigureProto.Kind.KIND_UNSPECIFIED;
        } else if (onceIn(3)) {
            return onceIn(3) ? ReconfigureProto.Kind.MOVE : ReconfigureProto.Kind.ADD_SUCCESSOR;
        } else if (members > 2 + random.below(VOTERS_TYPICAL_MAX + 3)) {
            return ReconfigureProto.Kind.REMOVE;
        }
        return onceIn(2) ? ReconfigureProto.Kind.ADD : ReconfigureProto.Kind.ADD_STANDBY;
    }

    private AuthorityProto successor(ConfigurationChain chain) {
        AuthorityProto.Builder next = AuthorityProto.newBuilder();
        if (!chain.newest().parties().isEmpty() && onceIn(3)) {
            chain.newest()
                    .parties()
                    .forEach((key, party) -> next.addParties(party).addKeys((onceIn(3) ? newKey.get() : key).key()));
            return next.setThreshold(next.getKeysCount() / 2 + 1).build();
        }
        for (int i = onceIn(30) ? Authority.KEYS_MAX + random.below(2) : 1 + random.below(4); i > 0; i--) {
            next.addKeys(cut(onceIn(4) ? anyHolder(chain) : onceIn(6) ? material.key(chain) : newKey.get()));
        }
        int count = next.getKeysCount();
        if (onceIn(2)) {
            int first = random.below(2);
            IntStream.range(0, count).forEach(i -> next.addParties("party-" + (onceIn(20) ? 0 : first + i)));
        }
        return next.setThreshold(onceIn(10) ? random.below(2) * (count + 1) : 1 + random.below(Math.min(count, 3)))
                .build();
    }

    private UpgradeProto upgrade(GroupState group) {
        if (group.services().isEmpty()) {
            return UpgradeProto.newBuilder()
                    .setTag(Mount.FIRST_TAG)
                    .setVersion(random.below(3))
                    .build();
        }
        ServiceStatus service = random.pick(group.services());
        return UpgradeProto.newBuilder()
                .setTag(service.tag() + (onceIn(12) ? 1 : 0))
                .setVersion(service.activeVersion() + random.pick(List.of(-1, 0, 1, 1, 1, 2)))
                .build();
    }

    private LiftProto lift(GroupState group) {
        List<Conviction> convictions = group.faultRecord().convictions();
        List<Conviction> standing =
                convictions.stream().filter(each -> each.lift().isEmpty()).toList();
        ClientId key = standing.isEmpty() || onceIn(5)
                ? material.key(group.configurations())
                : random.pick(standing).key();
        int reasonBytes = onceIn(8) ? random.pick(List.of(0, 1, 2)) * (AuthorityCommands.REASON_BYTES_MAX / 2) : 1;
        String reason = "\u00e9".repeat(reasonBytes / 2) + (onceIn(2) || reasonBytes == 1 ? "x" : "");
        return LiftProto.newBuilder().setKey(cut(key)).setReason(reason).build();
    }
}
