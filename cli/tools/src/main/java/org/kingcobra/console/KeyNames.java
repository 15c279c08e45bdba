package org.kingcobra.console;

import com.google.common.base.Strings;
import java.util.Collection;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.console.ConsoleSnapshot.CourtState;

/**
 * Names the keys on a page. A name never stands without the start of its key, and that start grows until no other known
 * key shares it. The operator's names are bold. A name that its bearer or a channel's owner chose is in quotation marks.
 */
final class KeyNames {
    private static final int DIGITS_MIN = 8;

    private final Map<ClientId, String> trusted = new HashMap<>();
    private final Map<ClientId, String> chosen = new HashMap<>();
    private final NavigableSet<String> keys = new TreeSet<>();

    KeyNames(ConsoleSnapshot snapshot) {
        snapshot.replicas().ifPresent(record -> {
            record.convictions().forEach(each -> trusted.put(each.key(), each.describeReplica()));
            record.replicas()
                    .forEach(each -> trusted.put(
                            each.key(),
                            "replica " + each.id() + (each.party().isEmpty() ? "" : " of " + each.party())));
        });
        trusted.putAll(snapshot.names());
        snapshot.channels().stream()
                .flatMap(List::stream)
                .filter(channel -> isTrusted(channel.sensors().config().owner()))
                .flatMap(channel -> channel.sensors().config().rules().sensors().stream())
                .forEach(sensor -> chosen.put(sensor.id(), sensor.name()));
        snapshot.court().stream().flatMap(CourtState::records).forEach(record -> {
            keys.add(hex(record.key()));
            if (!record.name().isEmpty()) {
                chosen.put(record.key(), record.name());
            }
        });
        snapshot.money().ifPresent(money -> money.flow().parties().forEach(party -> keys.add(hex(party))));
        Stream.concat(trusted.keySet().stream(), chosen.keySet().stream()).forEach(key -> keys.add(hex(key)));
    }

    /** Whether the operator has named the key. */
    boolean isTrusted(ClientId key) {
        return trusted.containsKey(key);
    }

    Html of(ClientId key) {
        return of(key, chosen.getOrDefault(key, ""));
    }

    /** Names a key with a further untrusted name, which is used unless the operator has named the key. */
    Html of(ClientId key, String chosenName) {
        Html name = isTrusted(key)
                ? Html.of("<b><bdi>{}</bdi></b> ", trusted.getOrDefault(key, ""))
                : Html.when(!chosenName.isEmpty(), "<q><bdi title='{}'>{}</bdi></q> ", chosenName, chosenName);
        return Html.of("<span class='who'>{}<code title='{}'>{}</code></span>", name, hex(key), prefix(key));
    }

    /** The same as plain text, for pictures. Different keys get different texts. */
    String text(ClientId key) {
        String name =
                isTrusted(key) ? trusted.get(key) + " " : chosen.containsKey(key) ? "“" + chosen.get(key) + "” " : "";
        return Html.visible(name) + prefix(key);
    }

    Html list(Collection<ClientId> several) {
        return Html.joined(", ", several.stream().map(this::of));
    }

    private String prefix(ClientId key) {
        String hex = hex(key);
        int shared = Stream.of(keys.lower(hex), keys.higher(hex))
                .filter(Objects::nonNull)
                .mapToInt(other -> Strings.commonPrefix(hex, other).length())
                .max()
                .orElse(0);
        return hex.substring(0, shared < DIGITS_MIN ? DIGITS_MIN : Math.min(hex.length(), shared + DIGITS_MIN / 2));
    }

    static String hex(ClientId key) {
        return HexFormat.of().formatHex(key.key().toByteArray());
    }
}
