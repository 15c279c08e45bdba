package org.kingcobra.console;

import com.google.common.base.Strings;
import com.google.protobuf.ByteString;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.kingcobra.bft.membership.ReplicaKey;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.status.FaultRecord;
import org.kingcobra.court.Court;
import org.kingcobra.court.CourtCase;
import org.kingcobra.mac.Asset;
import org.kingcobra.mac.Money;
import org.kingcobra.mac.Payment;

/**
 * Names the keys on a page. A name never stands without the start of its key, and that start grows until no other known
 * key shares it. The operator's names are bold. A name that its bearer or a channel's owner chose is in quotation marks.
 */
final class KeyNames {
    private static final int DIGITS_MIN = 8;

    private final Map<ClientId, String> trusted = new HashMap<>();
    private final Map<ClientId, String> chosen = new HashMap<>();
    private final NavigableSet<String> keys = new TreeSet<>();
    private final Set<String> recorded;

    private final boolean isLive;
    private final Amounts amounts;
    private final String bondAsset;

    /** Only a live page has other pages to link to. */
    KeyNames(ConsoleSnapshot snapshot, boolean isLive) {
        this.isLive = isLive;
        amounts = Amounts.of(snapshot);
        bondAsset = snapshot.court().map(court -> court.asset().name()).orElse(Asset.FIRST);
        snapshot.parties().ifPresent(parties -> trusted.putAll(parties.byClient()));
        snapshot.court().ifPresent(court -> trusted.put(Money.account(Court.TAG), "the court"));
        for (FaultRecord.Entry each :
                snapshot.replicas().map(FaultRecord::replicas).orElse(List.of())) {
            trusted.put(each.key(), new ReplicaKey(each.key(), each.id(), each.party(), /* isRetired= */ false).name());
        }
        trusted.keySet().forEach(key -> keys.add(key.toHex()));
        ServiceHealth health = snapshot.health();
        health.names().forEach(trusted::putIfAbsent);
        // The name of a key file must hide neither the party nor the retirement of a convicted key.
        snapshot.replicas()
                .ifPresent(record -> record.convictions().stream()
                        .map(record::accused)
                        .forEach(accused -> trusted.put(accused.key(), accused.name())));
        health.detections().channels().stream()
                .filter(channel -> Finding.Owner.of(channel.summary(), health.names()) == Finding.Owner.NAMED)
                .flatMap(channel -> channel.config().rules().sensors().stream())
                .forEach(sensor -> chosen.putIfAbsent(sensor.id(), sensor.name()));
        health.detections().keys().values().forEach(record -> {
            keys.add(record.key().toHex());
            if (!record.name().isEmpty()) {
                // The court names an arbiter by the digits that follow each name here anyway.
                boolean isDefault =
                        record.name().equals("arbiter " + record.key().abbreviated());
                chosen.put(record.key(), isDefault ? "arbiter" : record.name());
            }
        });
        snapshot.money().stream()
                .flatMap(money -> money.payments().stream())
                .forEach(paid ->
                        keys.addAll(List.of(paid.from().toHex(), paid.to().toHex())));
        snapshot.court().stream()
                .flatMap(court -> court.openCases().stream())
                .map(CourtCase::matter)
                .forEach(open -> keys.addAll(
                        List.of(open.claimant().toHex(), open.accused().toHex())));
        chosen.keySet().forEach(key -> keys.add(key.toHex()));
        recorded = Set.copyOf(keys);
        trusted.keySet().forEach(key -> keys.add(key.toHex()));
    }

    /** Whether the group's part of the snapshot mentions the key. */
    boolean isRecorded(ClientId key) {
        return key.equals(ClientId.AUTHORITY) || recorded.contains(key.toHex());
    }

    /** An amount in the court's asset. */
    String bond(long value) {
        return amounts.text(value, bondAsset);
    }

    /** Whether the operator has named the key. */
    boolean isTrusted(ClientId key) {
        return trusted.containsKey(key);
    }

    Html of(ClientId key) {
        return link(path(key), unlinked(key));
    }

    Html of(Payment payment) {
        return link("/payment/" + payment.number(), "#" + payment.number());
    }

    /** For a place within another link. */
    Html unlinked(ClientId key) {
        return unlinked(key, chosen.getOrDefault(key, ""));
    }

    /** Names a key with a further untrusted name, which is used unless the operator has named the key. */
    Html unlinked(ClientId key, String chosenName) {
        Html name = isTrusted(key)
                ? Html.of("<b><bdi>{}</bdi></b> ", trusted.getOrDefault(key, ""))
                : Html.when(!chosenName.isEmpty(), "<q><bdi title='{}'>{}</bdi></q> ", chosenName, chosenName);
        return Html.of("<span class='who'>{}<code title='{}'>{}</code></span>", name, key.toHex(), prefix(key));
    }

    /** The same as plain text, for pictures. Different keys get different texts. */
    String text(ClientId key) {
        String name =
                isTrusted(key) ? trusted.get(key) + " " : chosen.containsKey(key) ? "“" + chosen.get(key) + "” " : "";
        return Html.visible(name) + prefix(key);
    }

    /** A link to another page of the console, or only its label on a saved page. */
    Html link(String path, Object label) {
        return isLive ? Html.of("<a class='to' href='{}'>{}</a>", path, label) : Html.of("{}", label);
    }

    static String path(ClientId key) {
        return "/key/" + key.toHex();
    }

    /** The known keys that begin with a lower-case text, have it in their name, or are shown so. The operator's come first. */
    Stream<ClientId> matching(String text) {
        String unquoted = text.replaceAll("[“”\"]", "");
        return keys.stream()
                .map(KeyNames::parse)
                .filter(key -> {
                    String name = trusted.getOrDefault(key, chosen.getOrDefault(key, ""))
                            .toLowerCase(Locale.ROOT);
                    return (text.length() >= DIGITS_MIN / 2 && key.toHex().startsWith(text))
                            || name.contains(text)
                            || (name + " " + key.toHex()).startsWith(unquoted);
                })
                .sorted(Comparator.comparing(key -> !isTrusted(key)));
    }

    static ClientId parse(String hex) {
        return new ClientId(ByteString.fromHex(hex));
    }

    boolean isLive() {
        return isLive;
    }

    Amounts amounts() {
        return amounts;
    }

    Html list(Collection<ClientId> several) {
        return Html.joined(", ", several.stream().map(this::of));
    }

    private String prefix(ClientId key) {
        String hex = key.toHex();
        int shared = Stream.of(keys.lower(hex), keys.higher(hex))
                .filter(Objects::nonNull)
                .mapToInt(other -> Strings.commonPrefix(hex, other).length())
                .max()
                .orElse(0);
        return hex.substring(0, shared < DIGITS_MIN ? DIGITS_MIN : Math.min(hex.length(), shared + DIGITS_MIN / 2));
    }
}
