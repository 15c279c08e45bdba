package org.kingcobra.console;

import com.google.common.base.Ascii;
import java.util.Map;
import java.util.Optional;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.service.EvidenceClass;
import org.kingcobra.fusion.service.ChannelSummary;

/**
 * A finding about the services that an operator should know, although the replicas are healthy.
 *
 * @param subject the name of a service, a queue or a channel, {@code CHANNEL/SENSOR}, a type's number, or a key in hexadecimal
 * @param name the subject for people. The owner of a queue, a channel or a type has chosen it, but a member never has
 * @param evidence empty if the warning accuses nobody
 * @param reason the offense, if there is evidence
 */
public record ServiceWarning(
        Kind kind, String subject, String name, Owner owner, Optional<EvidenceClass> evidence, String reason) {
    /** The kinds of warnings. Their names are labels of a metric. */
    public enum Kind {
        FAILING_HANDLER("It is retried until it succeeds: find the cause in a replica's log, and release a fix."),
        OVERDUE_WORK("Its later timers wait too. If the delay grows, reduce the service's timers or their work."),
        WAITING_CASE("The money stays locked: start or enroll arbiters, or let the authority decide."),
        QUEUE_BACKLOG("Start or repair its workers, and let its owner requeue or discard the dead letters."),
        STALE_CHANNEL("Check the sensors and their bridge."),
        TYPE_WITHOUT_SELLERS("Orders are refused: start a seller, or delete the type."),
        SILENT_ARBITER("Disputes require arbiters: run kingcobra arbiter."),
        SUSPENDED_KEY("See kingcobra client verdicts."),
        ALARMED_MEMBER("This alarm suspends nobody. See kingcobra client verdicts."),
        EQUIVOCATING_SENSOR("Remove the key from its channel."),
        ALARMED_SENSOR(
                "Its readings still count: repair the device, or let the channel's owner run kingcobra client exclude."),
        SILENT_SENSOR("Check the device and its bridge."),
        DRIFTING_SENSOR("Check its calibration."),
        DETECTION_OFF("An alarm needs readings of more than twice tau sensors: restore or add sensors.");

        private final String advice;

        Kind(String advice) {
            this.advice = advice;
        }

        /** Whether the warning is about work that waits, so that its reason has the figures. */
        public boolean isOfWaitingWork() {
            return this == FAILING_HANDLER || this == OVERDUE_WORK || this == WAITING_CASE || this == QUEUE_BACKLOG;
        }

        String advice() {
            return advice;
        }
    }

    /** The kind of client that can cause a warning. Anybody can create keys, channels and types, so this decides how much attention it gets. */
    public enum Owner {
        /** The operator has named the key, the authority has enrolled it, it stands for a service, or it is staff that owns a queue. */
        NAMED,
        /** A member of the court, which has staked a bond. */
        BONDED,
        OTHER;

        static Owner of(ClientId key, Map<ClientId, String> names) {
            return names.containsKey(key) ? NAMED : OTHER;
        }

        static Owner of(ChannelSummary channel, Map<ClientId, String> names) {
            return channel.service().isPresent() ? NAMED : of(channel.owner(), names);
        }
    }

    /** {@code proof}, {@code statistics}, {@code testimony} or {@code none}. */
    public String evidenceWord() {
        return evidence.map(each -> Ascii.toLowerCase(EvidenceStyle.of(each).name()))
                .orElse("none");
    }

    /** A warning that accuses nobody, about a subject whose name identifies it. */
    static ServiceWarning about(Kind kind, String name, Owner owner, String reason) {
        return new ServiceWarning(kind, name, name, owner, Optional.empty(), reason);
    }
}
