package org.kingcobra.cli.history;

import com.google.common.base.Ascii;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.Requester;
import org.kingcobra.bft.admin.ClientRequests.ReplaceKey;
import org.kingcobra.bft.internal.execution.GroupState;
import org.kingcobra.bft.internal.request.NamedRequest;
import org.kingcobra.bft.internal.text.SafeText;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.cli.UsageException;
import org.kingcobra.cli.group.OrderedRequest;
import picocli.CommandLine.Option;

/** The options that choose commands and runs. A line must match each option that is given, in one of its values. */
final class CallFilter {
    @Option(
            names = "--key",
            paramLabel = "KEY",
            description = "list only the commands of this key: a name in the key folder, or its first hexadecimal"
                    + " digits. A replay covers all keys of its client and their replacements. It adds the client's timers, and"
                    + " the lines with an event or a nested call about the client, such as a payment to it. Repeatable")
    private List<String> keys = new ArrayList<>();

    @Option(
            names = "--party",
            paramLabel = "NAME",
            description = "list only the commands and timers of this party and its clients. Repeatable")
    private List<String> parties = new ArrayList<>();

    @Option(
            names = "--type",
            paramLabel = "NAME",
            description = "list only this type of request, such as Offer or clients.ReplaceKey. A replay also matches"
                    + " timers, nested calls and events. Repeatable")
    private List<String> types = new ArrayList<>();

    @Option(
            names = "--since",
            paramLabel = "TIME",
            description = "list only commands from this time on, by the group's clock: a date in UTC, or an ISO 8601"
                    + " timestamp")
    private Optional<String> since = Optional.empty();

    @Option(
            names = "--before",
            paramLabel = "TIME",
            description = "list only commands before this time, in the format of --since")
    private Optional<String> before = Optional.empty();

    @Option(
            names = "--core",
            description = "also list internal work, such as the replicas' clock readings, and each run of a timer"
                    + " that --key would omit")
    private boolean showsCore;

    /** The clients that a replay has skipped, because {@code --key} names one of their later keys. */
    private final Set<String> skipped = new TreeSet<>();

    /** Selects the skipped clients for another replay, and returns whether there are any. */
    boolean selectSkipped() {
        boolean hasSome = !skipped.isEmpty();
        keys = hasSome ? List.copyOf(skipped) : keys;
        skipped.clear();
        return hasSome;
    }

    boolean showsCore() {
        return showsCore;
    }

    boolean hasKeys() {
        return !keys.isEmpty();
    }

    boolean isEmpty() {
        return keys.isEmpty() && parties.isEmpty() && types.isEmpty() && since.isEmpty() && before.isEmpty();
    }

    /** Whether it asks for something that only an execution shows. */
    boolean needsReplay() {
        return !parties.isEmpty() || since.isPresent() || before.isPresent();
    }

    Predicate<OrderedRequest> ofRequests(GroupConfig group) {
        Selection wanted = of(group.keys().names());
        return request ->
                (showsCore || !request.isCore()) && wanted.wants(request.caller()) && wanted.admitsType(request.type());
    }

    private Predicate<String> callers(Map<String, ClientId> names) {
        List<String> prefixes = new ArrayList<>();
        for (String key : keys) {
            ClientId named = names.get(key);
            if (named == null && !key.matches("\\p{XDigit}{8,64}")) {
                throw new UsageException(
                        "unknown --key " + key + ": expected 8 to 64 hexadecimal digits, or one of " + names.keySet());
            }
            prefixes.add(named == null ? Ascii.toLowerCase(key) : named.toHex());
        }
        return caller -> prefixes.isEmpty() || prefixes.stream().anyMatch(caller::startsWith);
    }

    Selection of(Map<String, ClientId> names) {
        return new Selection(callers(names));
    }

    /** The options for one replay. */
    final class Selection {
        private final Predicate<String> clients;
        private final Instant from = since.map(CallFilter::time).orElse(Instant.MIN);
        private final Instant end = before.map(CallFilter::time).orElse(Instant.MAX);

        private Selection(Predicate<String> clients) {
            this.clients = clients;
        }

        /** Applies the filters by party and time. */
        boolean admits(Requester client, Instant time) {
            return (parties.isEmpty() || parties.stream().anyMatch(client::isOf))
                    && !time.isBefore(from)
                    && time.isBefore(end);
        }

        boolean admitsType(String type) {
            return types.isEmpty() || types.contains(type);
        }

        boolean showsCore() {
            return showsCore;
        }

        /** Whether the list shortens a series of runs without effects, which would hide a client's other lines. */
        boolean omitsIdleRuns() {
            return hasKeys() && types.isEmpty() && !showsCore;
        }

        boolean isOwn(ClientId client) {
            return keys.isEmpty() || clients.test(client.toHex());
        }

        /** Whether a wanted client has sent the call, or has got a new key by it. */
        boolean isOwn(AuditedCall call, GroupState state) {
            if (keys.isEmpty()) {
                return true;
            }
            boolean isSender = isWanted(call.key(), call.signed().caller(), clients);
            Optional<ClientId> newKey = Optional.of(call.request())
                    .filter(request -> request.service() == NamedRequest.TAG
                            && call.reply().isDone())
                    .flatMap(request -> NamedRequest.decode(request.payload(), ReplaceKey.class))
                    .map(replace -> replace.newKey().asId());
            return newKey.filter(key -> isWanted(key, state.requester(key), clients))
                            .isPresent()
                    || isSender;
        }

        /** Whether a client's id, in hexadecimal, is among the wanted ones. */
        boolean wants(String client) {
            return clients.test(client);
        }
    }

    private boolean isWanted(ClientId key, Requester owner, Predicate<String> wanted) {
        String client = owner.client().toHex();
        if (wanted.test(key.toHex()) && !wanted.test(client)) {
            skipped.add(client);
        }
        return wanted.test(client);
    }

    private static Instant time(String text) {
        try {
            return Instant.parse(text.contains("T") ? text : text + "T00:00:00Z");
        } catch (DateTimeParseException e) {
            throw new UsageException("invalid time " + SafeText.of(text)
                    + ": expected a day in UTC such as 2030-12-31, or a time such as 2030-12-31T12:00:00Z");
        }
    }
}
