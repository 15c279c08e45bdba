package org.kingcobra.console;

import static org.kingcobra.console.Finding.Scope.DETECTION;
import static org.kingcobra.console.Finding.Scope.OUTAGE;
import static org.kingcobra.console.Finding.Scope.UPKEEP;
import static org.kingcobra.console.Finding.Severity.CRITICAL;
import static org.kingcobra.console.Finding.Severity.INFO;
import static org.kingcobra.console.Finding.Severity.UNKNOWN;
import static org.kingcobra.console.Finding.Severity.WARNING;

import com.google.common.base.Ascii;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import org.kingcobra.bft.ClientException;
import org.kingcobra.bft.ClientNotPermittedException;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.bft.membership.ReplicaKey;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.service.EvidenceClass;
import org.kingcobra.fusion.service.ChannelSummary;

/**
 * One thing about a group that an operator should know. {@link Assessment} collects them.
 *
 * @param subject the name of a service, a queue or a channel, {@code CHANNEL/SENSOR}, a type's number, a key in hexadecimal, or the name
 * @param name the subject for people. The owner of a queue, a channel or a type has chosen it, but a member never has
 * @param evidence empty if the finding accuses nobody
 * @param reason in the services a clause, which is the offense if there is evidence. Otherwise whole sentences, with the remedy
 * @param key that of the subject, if it has one
 */
public record Finding(
        Kind kind,
        String subject,
        String name,
        Owner owner,
        Optional<EvidenceClass> evidence,
        String reason,
        Optional<ClientId> key) {
    /**
     * All kinds, the more urgent ones first. Their names appear in JSON and in metrics. In a headline, # stands for the number of
     * findings, @ for their names, and a bar separates a singular from its plural.
     */
    public enum Kind {
        LOST_VOTES(CRITICAL, OUTAGE, "The group cannot continue"),
        SEVERAL_HISTORIES(CRITICAL, OUTAGE, "The group has more than one history"),
        SERVICE_SPLIT(CRITICAL, OUTAGE, "A service has split the group, and no party is to blame"),
        NO_QUORUM(CRITICAL, OUTAGE, "Too many voters are not ready: @"),
        CONVICTED_VOTER(CRITICAL, OUTAGE, "the group has not replaced the corrupt @"),
        SPLIT(CRITICAL, OUTAGE, "The replicas' results differ"),
        DOWN_REPLICA(WARNING, OUTAGE, "No answer from @"),
        UNREACHABLE_REPLICA(WARNING, OUTAGE, "The group cannot reach @"),
        BREAKER_VOTE(WARNING, OUTAGE, "A handler has hung at @"),
        UNREADY_REPLICA(WARNING, OUTAGE, "Not ready: @"),
        CONVICTED_REPLICA(WARNING, DETECTION, "# replica|replicas is|are proven corrupt"),
        SUSPENDED_PARTY(WARNING, DETECTION, "The party|parties @ is|are suspended"),
        OPEN_BREAKER(WARNING, UPKEEP, "# circuit breaker|breakers is|are open"),
        DECLINED_QUERY(WARNING, UPKEEP, "A fast read has hung at @"),
        MIXED_RELEASES(WARNING, UPKEEP, "The replicas run different releases"),
        FILLING_DISK(WARNING, UPKEEP, "A disk is nearly full at @"),
        FILLING_SHARE(WARNING, UPKEEP, "# share|shares of the storage needs|need room"),
        FILLING_STORE(WARNING, UPKEEP, "# store|stores is|are filling up"),
        DAMAGED_FILES(WARNING, UPKEEP, "Damaged files at @"),
        HISTORY_HOLE(WARNING, UPKEEP, "The history has a hole at @"),
        DISTRUSTED_REPLICA(WARNING, DETECTION, "peers suspect @"),
        REPORTED_REPLICA(WARNING, DETECTION, "clients have reported @ for false reads"),
        ABSENT_REPLICA(INFO, DETECTION, "@ has|have been absent"),
        DOUBTFUL_ADDRESS(INFO, UPKEEP, "Some peers cannot reach @"),

        KEY_NOT_SERVED(UNKNOWN, UPKEEP, "This key is not served"),
        SILENT_GROUP(UNKNOWN, UPKEEP, "The group does not answer"),
        UNREAD_GROUP(UNKNOWN, UPKEEP, "The group's present state is unknown"),
        UNCHECKED_REPLICAS(UNKNOWN, UPKEEP, "Checking the replicas"),
        HIDDEN_PARTIES(UNKNOWN, UPKEEP, "This key does not see the state of the parties"),

        UNBALANCED_ASSET(
                CRITICAL,
                "The sums of # asset|assets do not add up",
                "Stop the clients, and keep the replicas' folders."),
        FAILING_HANDLER(
                WARNING,
                "# service|services has|have a failing handler",
                "It is retried until it succeeds: find the cause in a replica's log, and release a fix."),
        OVERDUE_WORK(
                WARNING,
                "# service|services has|have overdue work",
                "Its later timers wait too. If the delay grows, reduce the service's timers or their work."),
        WAITING_CASE(
                WARNING,
                "# service|services has|have a case that waits for arbiters",
                "The money stays locked: start or enroll arbiters, or let the authority decide."),
        QUEUE_BACKLOG(
                WARNING,
                "# queue|queues has|have old items, dead letters or no room",
                "Start or repair its workers. Its owner can raise the capacity with market.ConfigureQueue,"
                        + " and read the errors of dead letters with market.FetchDeadLetters."),
        SUBSCRIPTION_LAG(
                WARNING,
                "# subscription|subscriptions is|are losing messages, or close to it",
                "Start or repair its subscriber, gain time with market.SetRetention, or end it with market.DeleteTopicSubscription."),
        SUSPENDED_KEY(WARNING, "# key|keys is|are suspended", "See kingcobra client verdicts."),
        ALARMED_MEMBER(
                WARNING,
                "# alarm|alarms is|are raised against members",
                "This alarm suspends nobody. See kingcobra client verdicts."),
        EQUIVOCATING_SENSOR(
                WARNING, "# sensor|sensors signed two readings for one round", "Remove the key from its channel."),
        ALARMED_SENSOR(
                WARNING,
                "# sensor|sensors is|are alarmed",
                "Its readings still count: repair the device, or let the channel's owner run kingcobra client exclude."),
        STALE_CHANNEL(WARNING, "# is|are stale", "Check the sensors and their bridge."),
        TYPE_WITHOUT_SELLERS(
                WARNING, "# is|are without sellers", "Orders are refused: start a seller, or delete the type."),
        SILENT_ARBITER(WARNING, "# is|are silent", "Disputes require arbiters: run kingcobra arbiter."),
        SILENT_SENSOR(WARNING, "# sensor|sensors is|are silent", "Check the device and its bridge."),
        DETECTION_OFF(
                WARNING,
                "# channel|channels has|have detection off",
                "An alarm needs readings of more than twice tau sensors: restore or add sensors."),
        DRIFTING_SENSOR(INFO, "# sensor|sensors is|are drifting", "Check its calibration."),
        SHORT_ID_WINDOW(
                INFO,
                "Request ids are forgotten early",
                "The ids of payments stay. Raise the storage limit or the client's allowance.");

        final Severity severity;
        final String headline;
        final String advice;
        private final Scope scope;

        Kind(Severity severity, Scope scope, String headline) {
            this(severity, scope, headline, "");
        }

        Kind(Severity severity, String headline, String advice) {
            this(severity, Scope.SERVICES, headline, advice);
        }

        Kind(Severity severity, Scope scope, String headline, String advice) {
            this.severity = severity;
            this.scope = scope;
            this.headline = headline;
            this.advice = advice;
        }

        public Scope scope() {
            return scope;
        }
    }

    /** The worst comes first. Something unknown is worse than a mere notice. */
    public enum Severity {
        CRITICAL,
        WARNING,
        UNKNOWN,
        INFO
    }

    /** The subject of a kind of finding. */
    public enum Scope {
        /** The replicas are not sound now, so {@code status} fails. */
        OUTAGE,
        /** The replicas are sound. {@code status} succeeds, because the rolling restart that repairs it may wait for that. */
        UPKEEP,
        /** A replica or a party stands accused. */
        DETECTION,
        /** Each replica reads it from its own state, and reports it as a metric. */
        SERVICES
    }

    /** The kind of client that can cause a finding. Anybody can create keys, channels and types, so this decides how much attention it gets. */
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

    /** A finding that accuses nobody, about a subject whose name identifies it. */
    static Finding about(Kind kind, String name, Owner owner, String reason) {
        return new Finding(kind, name, name, owner, Optional.empty(), reason, Optional.empty());
    }

    /** A finding that accuses nobody, and that no client can cause. */
    public static Finding about(Kind kind, String name, String reason) {
        return about(kind, name, Owner.NAMED, reason);
    }

    static Finding against(Kind kind, ReplicaKey replica, EvidenceClass evidence, String reason) {
        ClientId key = replica.key();
        return new Finding(
                kind, key.toHex(), replica.name(), Owner.NAMED, Optional.of(evidence), reason, Optional.of(key));
    }

    /** Says why a read of the group has failed. */
    public static Finding ofFailure(Throwable failure) {
        if (failure instanceof CompletionException && failure.getCause() != null) {
            return ofFailure(failure.getCause());
        }
        String reason = "Convictions and warnings could not be read: " + failure.getMessage();
        if (failure instanceof ClientNotPermittedException
                || (failure instanceof RefusedException refusal && refusal.is(CoreStatus.CLIENT_NOT_PERMITTED))) {
            return about(Kind.KEY_NOT_SERVED, "", reason + ". The option --as NAME chooses another key.");
        }
        return about(failure instanceof ClientException ? Kind.SILENT_GROUP : Kind.UNREAD_GROUP, "", reason);
    }
}
