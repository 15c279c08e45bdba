package org.kingcobra.cli.history;

import com.google.common.base.Ascii;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import org.kingcobra.bft.GroupConfig;
import org.kingcobra.bft.Requester;
import org.kingcobra.bft.admin.ClientRequests.ReplaceKey;
import org.kingcobra.bft.internal.execution.BatchExecutor;
import org.kingcobra.bft.internal.execution.untyped.NamedRequest;
import org.kingcobra.bft.internal.text.SafeText;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.cli.UsageException;
import org.kingcobra.cli.group.OrderedRequest;
import picocli.CommandLine.Option;

/** The options that choose commands. A command must match each option that is given, in one of its values. */
final class CallFilter {
    @Option(
            names = "--key",
            paramLabel = "KEY",
            description = "list only the commands of this key: a name in the key folder, or its first hexadecimal"
                    + " digits. A replay lists those of all keys of its client, and their replacements. Repeatable")
    private List<String> keys = new ArrayList<>();

    @Option(
            names = "--party",
            paramLabel = "NAME",
            description = "list only the commands of this party and its clients. Repeatable")
    private List<String> parties = new ArrayList<>();

    @Option(
            names = "--type",
            paramLabel = "NAME",
            description = "list only this type of request, such as Offer or clients.ReplaceKey. Repeatable")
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

    @Option(names = "--core", description = "also list internal commands, such as the replicas' clock readings")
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

    Predicate<OrderedRequest> ofRequests(GroupConfig group) throws UsageException {
        Predicate<String> callers = callers(group);
        return request ->
                (showsCore || !request.isCore()) && callers.test(request.caller()) && admitsType(request.type());
    }

    private Predicate<String> callers(GroupConfig group) throws UsageException {
        List<String> prefixes = new ArrayList<>();
        for (String key : keys) {
            ClientId named = group.keys().names().get(key);
            if (named == null && !key.matches("\\p{XDigit}{8,64}")) {
                throw new UsageException(
                        SafeText.line("unknown --key " + key + ": expected 8 to 64 hexadecimal digits, or one of "
                                + group.keys().names().keySet()));
            }
            prefixes.add(named == null ? Ascii.toLowerCase(key) : named.toHex());
        }
        return caller -> prefixes.isEmpty() || prefixes.stream().anyMatch(caller::startsWith);
    }

    /** All but the filter by type, which needs the decoded request. */
    BiPredicate<AuditedCall, BatchExecutor> of(GroupConfig group) throws UsageException {
        Predicate<String> callers = callers(group);
        Instant from = since.isPresent() ? time(since.get()) : Instant.MIN;
        Instant end = before.isPresent() ? time(before.get()) : Instant.MAX;
        return (call, state) -> (showsCore || call.kind() != AuditedCall.Kind.CORE)
                && (keys.isEmpty() || concerns(call, callers, state))
                && (parties.isEmpty() || parties.stream().anyMatch(call.signed().caller()::isOf))
                && !call.time().isBefore(from)
                && call.time().isBefore(end);
    }

    /** Whether a wanted client has sent the call, or has got a new key by it. */
    private boolean concerns(AuditedCall call, Predicate<String> wanted, BatchExecutor state) {
        boolean isSender = isWanted(call.key(), call.signed().caller(), wanted);
        Optional<ClientId> newKey = Optional.of(call.request())
                .filter(request ->
                        request.service() == NamedRequest.TAG && call.reply().isDone())
                .flatMap(request -> NamedRequest.decode(request.payload(), ReplaceKey.class))
                .map(replace -> replace.newKey().asId());
        return newKey.filter(key -> isWanted(key, state.requester(key), wanted)).isPresent() || isSender;
    }

    private boolean isWanted(ClientId key, Requester owner, Predicate<String> wanted) {
        String client = owner.client().toHex();
        if (wanted.test(key.toHex()) && !wanted.test(client)) {
            skipped.add(client);
        }
        return wanted.test(client);
    }

    boolean admitsType(String type) {
        return types.isEmpty() || types.contains(type);
    }

    private static Instant time(String text) throws UsageException {
        try {
            return Instant.parse(text.contains("T") ? text : text + "T00:00:00Z");
        } catch (DateTimeParseException e) {
            throw new UsageException("invalid time " + SafeText.of(text)
                    + ": expected a day in UTC such as 2030-12-31, or a time such as 2030-12-31T12:00:00Z");
        }
    }
}
