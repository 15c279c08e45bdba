package org.kingcobra.sim.internal.actors;

import com.google.common.primitives.Longs;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Supplier;
import org.kingcobra.bft.internal.execution.BatchExecutor;
import org.kingcobra.bft.internal.execution.GroupState;
import org.kingcobra.bft.internal.message.Membership;
import org.kingcobra.bft.internal.message.Roster;
import org.kingcobra.bft.internal.util.wire.AccusationProto;
import org.kingcobra.bft.internal.util.wire.AnnouncementProto;
import org.kingcobra.bft.internal.util.wire.CoreCommandProto;
import org.kingcobra.bft.internal.util.wire.ServiceProto;
import org.kingcobra.bft.internal.util.wire.SettingChangeProto;
import org.kingcobra.bft.internal.wire.AuthorityCommandProto;
import org.kingcobra.bft.membership.Configuration;
import org.kingcobra.bft.membership.ConfigurationChain;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.GroupSize;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.bft.service.ChangeSetting;
import org.kingcobra.bft.status.FaultRecord;
import org.kingcobra.bft.status.ServiceStatus;
import org.kingcobra.sim.internal.model.CoreModel;
import org.kingcobra.sim.random.RandomStream;

/** Generates any well-formed core command for any key. It looks at an executor to come close to a valid one. */
public final class CoreCommandGenerator {
    private static final List<CoreCommandProto.CommandCase> KINDS = List.of(CoreCommandProto.CommandCase.values());
    private static final int STANDBY_LAG_BATCHES = 1_024;
    private static final int ANNOUNCEMENT_BYTES = 20 << 10;

    private final RandomStream random;
    private final ReplayMaterial material;
    private final Supplier<Membership> keys;
    private final EvidenceGenerator evidence;
    private final AuthorityCommandGenerator authority;

    /**
     * @param keys names the group and its history
     * @param newKey makes a key for a new replica, or for a new holder of the authority
     */
    public CoreCommandGenerator(
            RandomStream random, ReplayMaterial material, Supplier<Membership> keys, Supplier<ClientId> newKey) {
        this.random = random;
        this.material = material;
        this.keys = keys;
        this.evidence = new EvidenceGenerator(random, material);
        this.authority = new AuthorityCommandGenerator(random, material, newKey);
    }

    private boolean onceIn(int times) {
        return random.below(times) == 0;
    }

    public CoreCommandProto any(Identity sender, BatchExecutor group) {
        return of(random.pick(KINDS), sender, group);
    }

    /** A command of one kind: a new one, or one that another key has sent before. */
    public CoreCommandProto of(CoreCommandProto.CommandCase kind, Identity sender, BatchExecutor group) {
        return material.command(kind).filter(_ -> onceIn(4)).orElseGet(() -> fresh(kind, sender, group));
    }

    private CoreCommandProto fresh(CoreCommandProto.CommandCase kind, Identity sender, BatchExecutor group) {
        CoreCommandProto.Builder command = CoreCommandProto.newBuilder();
        switch (kind) {
            case CLOCK_READING ->
                command.getClockReadingBuilder().setEpochMicros(group.state().agreedTimeMicros() + random.below(3) - 1);
            case REJOIN -> command.getRejoinBuilder().setNonce(nonce(group.state()));
            case ENDORSE -> command.setEndorse(endorsement(sender, group.state()));
            case RECALL ->
                command.getRecallBuilder()
                        .setFirstOperation(Math.max(0, group.state().firstFreeOperation(sender.id()) - random.below(6)))
                        .setOperations(random.below(4));
            case MEMBERSHIP_STATUS -> command.setMembershipStatus(true);
            case LINKS_AFTER -> command.setLinksAfter(random.below(4) - 1L);
            case CHECKPOINT -> command.setCheckpoint(true);
            case STARTED -> command.setStarted(random.nextLong());
            case ANNOUNCE -> command.setAnnounce(malformedAtTimes(announcement(group, 1)));
            case AUTHORITY ->
                command.setAuthority(verb(random.pick(AuthorityCommandProto.CommandCase.class), group.state()));
            case ACCUSE -> command.setAccuse(accusation(sender, group.state()));
            case CONFIRM_CONVICTED -> command.setConfirmConvicted(convicted(group.state()));
            case TAKE_OVER ->
                command.setTakeOver(group.state().sequence() - (onceIn(2) ? 0 : STANDBY_LAG_BATCHES - random.below(3)));
            case CHANGE_SETTING -> command.setChangeSetting(settingChange(group));
            case REPORT_FALSE_READ -> command.setReportFalseRead(reportedKey(sender, group.state()));
            case REPORTED_REPLICAS -> command.setReportedReplicas(true);
            case FAULT_RECORD -> command.setFaultRecord(true);
            case EVIDENCE_OF -> command.setEvidenceOf(random.below(4));
            default -> command.clearCommand();
        }
        return command.build();
    }

    private ByteString reportedKey(Identity sender, GroupState group) {
        return (onceIn(4)
                        ? sender.id()
                        : random.pick(group.faultRecord().replicas()).key())
                .key();
    }

    public AuthorityCommandProto verb(AuthorityCommandProto.CommandCase verb, GroupState group) {
        return authority.draw(verb, group);
    }

    /** An accusation with statements that this key signs, or with statements from elsewhere in the run. */
    public AccusationProto accusation(Identity signer, GroupState group) {
        return evidence.draw(signer, keys.get(), group);
    }

    private ByteString nonce(GroupState group) {
        ByteString fresh = Digest.hasher().add(random.nextLong()).digest().bytes();
        return onceIn(3)
                ? random.pick(List.of(
                        Roster.NOT_JOINED.bytes(),
                        fresh.substring(1),
                        random.pick(group.newestMembership().nonces())))
                : fresh;
    }

    /** A signature or the bare statement, for the proposal or for a configuration that was or might have been proposed. */
    private ByteString endorsement(Identity sender, GroupState group) {
        ConfigurationChain chain = group.configurations();
        Configuration proposal = chain.newest().members().values().stream()
                .flatMap(member -> group.toEndorse(member.key()).stream())
                .findFirst()
                .orElse(chain.newest());
        Digest statement = chain.statement(onceIn(4) ? material.configuration(chain) : proposal);
        return onceIn(4) ? statement.bytes() : sender.sign(statement);
    }

    private SettingChangeProto.Builder settingChange(BatchExecutor group) {
        if (onceIn(3)) {
            return random.pick(releaseChanges(group.ownPlatform().release()));
        }
        return change(
                onceIn(8) ? "nonsense" : ChangeSetting.STORED_MEBIBYTES_MAX,
                onceIn(8) ? "much" : String.valueOf(nearStorageLimit(group.state())));
    }

    /** The releases of Java and of KingCobra at and beyond their limits. */
    private static List<SettingChangeProto.Builder> releaseChanges(long release) {
        List<SettingChangeProto.Builder> changes = new ArrayList<>();
        for (int java : List.of(24, 25, 27, 999_999)) {
            changes.add(change(ChangeSetting.JAVA_RELEASE, String.valueOf(java)));
        }
        for (int step : List.of(-1, 0, 1, 8, 9)) {
            changes.add(change(ChangeSetting.RELEASE, String.valueOf(release + step)));
        }
        return changes;
    }

    private static SettingChangeProto.Builder change(String name, String value) {
        return SettingChangeProto.newBuilder().setName(name).setValue(value);
    }

    /** A number of MiB just below, at or above the group's storage limit. */
    private int nearStorageLimit(GroupState group) {
        return (int) Math.min(1 << 20, group.storage().bytesMax() >> 20) + random.below(4) - 1;
    }

    /** Adds a replica's Java release, and what its heap can hold. That is mostly ample, and sometimes unknown or close to the storage limit. */
    public AnnouncementProto withHost(AnnouncementProto announcement, GroupState group) {
        int mebibytes = onceIn(4) ? nearStorageLimit(group) : -1 - random.below(2);
        return announcement.toBuilder()
                .setStorableMebibytes(onceIn(8) ? 0 : mebibytes)
                .setJavaRelease(random.pick(List.of(0, 25, 25, 26, 27, -1)))
                .build();
    }

    private ByteString convicted(GroupState group) {
        List<ByteString> list = new ArrayList<>();
        for (FaultRecord.Entry member : group.faultRecord().replicas()) {
            if (member.isConvicted() != onceIn(6)) {
                list.add(random.below(list.size() + 1), member.key().key());
            }
        }
        if (onceIn(12)) {
            ByteString key = material.key(group.configurations()).key();
            return onceIn(2)
                    ? key.substring(1)
                    : ByteString.copyFrom(Collections.nCopies(GroupSize.MAX_REPLICAS + random.below(2), key));
        }
        if (onceIn(6)) {
            list.add(ByteString.copyFrom(Longs.toByteArray(random.below(2)))); // The batch that has refuted a reply.
        }
        return ByteString.copyFrom(list);
    }

    /**
     * The announcement of a release near the active versions. The executor's own code can run all that it names.
     *
     * @param ahead by how many versions the release is usually ahead
     */
    public AnnouncementProto announcement(BatchExecutor group, int ahead) {
        AnnouncementProto.Builder release = AnnouncementProto.newBuilder();
        List<ServiceStatus> active = group.state().services();
        List<ServiceProto> own =
                CoreModel.parse(group.announcement()).getAnnounce().getServicesList();
        for (int i = 0; i < own.size(); i++) {
            ServiceProto code = own.get(i);
            int current = active.get(i).activeVersion();
            int wanted = Math.max(0, current + ahead + (onceIn(4) ? random.below(3) - 1 : 0));
            int newest = Math.min(wanted, code.getNewestVersion());
            int oldest = Math.max(code.getOldestVersion(), onceIn(6) ? newest : Math.min(current, newest));
            List<String> collections = code.getCollectionsList().stream()
                    .limit(onceIn(6) ? newest + random.below(4) : newest + 1L)
                    .filter(_ -> !onceIn(20))
                    .toList();
            if (oldest <= newest && !onceIn(current == 0 && i > 0 ? 3 : 25)) {
                release.addServices(code.toBuilder()
                        .setOldestVersion(oldest)
                        .setNewestVersion(newest)
                        .clearCollections()
                        .addAllCollections(collections));
            }
        }
        return onceIn(30) ? release.clearServices().addAllServices(own).build() : release.build();
    }

    /** The same announcement, with a service that no correct replica can run. */
    public AnnouncementProto alien(AnnouncementProto announcement) {
        AnnouncementProto.Builder changed = announcement.toBuilder();
        if (announcement.getServicesCount() > 0) {
            ServiceProto.Builder service = changed.getServicesBuilder(random.below(announcement.getServicesCount()));
            switch (random.below(5)) {
                case 0 -> service.setName("alien");
                case 1 -> service.setConfiguration(Digest.ZERO.bytes());
                case 2 -> service.setNewestVersion(Integer.MAX_VALUE);
                case 3 -> service.addCollections("zzz");
                default ->
                    service.addSchemaBuilder()
                            .setName("zzz")
                            .setSince(service.getNewestVersion())
                            .setHash(1);
            }
        }
        return changed.build();
    }

    private AnnouncementProto malformedAtTimes(AnnouncementProto announcement) {
        AnnouncementProto.Builder changed = announcement.toBuilder();
        if (announcement.getServicesCount() > 0 && onceIn(3)) {
            ServiceProto.Builder service = changed.getServicesBuilder(0);
            switch (random.below(6)) {
                case 0 -> service.setName("n".repeat(ANNOUNCEMENT_BYTES));
                case 1 -> service.clearConfiguration();
                case 2 -> service.setOldestVersion(service.getNewestVersion() + 1);
                case 3 -> service.clearOldestVersion();
                case 4 -> service.clearTag();
                default -> changed.addServices(announcement.getServices(0));
            }
        }
        return changed.build();
    }
}
