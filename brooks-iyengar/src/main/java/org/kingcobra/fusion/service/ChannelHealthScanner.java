package org.kingcobra.fusion.service;

import com.google.common.collect.Iterators;
import java.time.Instant;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.ServiceIndex;
import org.kingcobra.bft.service.ServiceMap;
import org.kingcobra.fusion.service.ChannelSummary.Condition;
import org.kingcobra.fusion.service.FusionRequests.ChannelOverview;
import org.kingcobra.fusion.service.FusionRequests.GetSummaries;
import org.kingcobra.fusion.service.FusionState.Progress;

/**
 * Finds the channels that need an operator's attention, with work that does not grow with the number of channels.
 *
 * <p>Within each {@link Condition}, channels are indexed by the time at which they become stale. So the stale ones come
 * first without any timer. Anybody can create faulty channels, so a second index finds those of trusted owners.
 */
final class ChannelHealthScanner {
    private record Urgency(Condition condition, long staleAtMillis) {}

    private record OwnersUrgency(ClientId owner, Condition condition, long staleAtMillis) {}

    /** Stands for all services in the index. No service has an empty name. */
    private static final ClientId SERVICES = ChannelNames.idOf("");

    private static final Comparator<ChannelSummary> STALEST_FIRST =
            Comparator.comparingLong(ChannelHealthScanner::staleAtMillis).thenComparing(ChannelSummary::channel);

    private final Definition service;
    private final ServiceMap<String, Progress> progress;
    private final ServiceIndex<Urgency, String, Progress> byUrgency;
    private final ServiceIndex<OwnersUrgency, String, Progress> byOwner;

    ChannelHealthScanner(Definition service, ServiceMap<String, Progress> progress) {
        this.service = service;
        this.progress = progress;
        byUrgency = progress.index(
                "urgency",
                Urgency.class,
                each -> new Urgency(each.summary().condition(), staleAtMillis(each.summary())));
        byOwner = progress.index("owner", OwnersUrgency.class, each -> ownersUrgency(each.summary()));
    }

    private static OwnersUrgency ownersUrgency(ChannelSummary channel) {
        return new OwnersUrgency(
                channel.service().isPresent() ? SERVICES : channel.owner(),
                channel.condition(),
                staleAtMillis(channel));
    }

    private static long staleAtMillis(ChannelSummary channel) {
        return channel.staleAt().map(Instant::toEpochMilli).orElse(Long.MAX_VALUE);
    }

    ChannelOverview overview(GetSummaries query) {
        List<ClientId> trusted = query.trustedOwners();
        service.spend((trusted.size() + 1L) * FusionLimits.ANSWER_STEPS);
        SortedMap<String, ChannelSummary> found = new TreeMap<>();
        for (Condition condition : Condition.values()) {
            List<Iterator<ChannelSummary>> ofOwners = trusted.stream()
                    .distinct()
                    .map(owner -> summaries(
                            byOwner.withPrefix(owner, condition).values().iterator()))
                    .toList();
            addPage(Iterators.mergeSorted(ofOwners, STALEST_FIRST), found);
            addPage(summaries(byOwner.withPrefix(SERVICES, condition).values().iterator()), found);
            addPage(summaries(byUrgency.withPrefix(condition).values().iterator()), found);
        }
        return new ChannelOverview(progress.size(), List.copyOf(found.values()));
    }

    private static Iterator<ChannelSummary> summaries(Iterator<Map.Entry<String, Progress>> entries) {
        return Iterators.transform(entries, entry -> entry.getValue().summary());
    }

    private void addPage(Iterator<ChannelSummary> channels, SortedMap<String, ChannelSummary> found) {
        for (int count = 0; count < ChannelOverview.LISTED_PER_CONDITION && channels.hasNext(); count++) {
            service.spend(FusionLimits.LOOK_UP_STEPS);
            ChannelSummary channel = channels.next();
            found.put(channel.channel(), channel);
        }
    }
}
