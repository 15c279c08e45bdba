package org.kingcobra.bft.model;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.Iterables;
import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;

/**
 * The terms that a group's id covers beside its keys.
 *
 * @param parties the name of each key of the first authority; empty in a group of one owner
 * @param operators the party that runs each of the first replicas, by replica id; likewise
 * @param settings from which the parties make their services; likewise
 * @param origin in a recovered group, a digest of the group and the state that it continues
 */
public record Charter(
        SortedMap<ClientId, String> parties,
        List<String> operators,
        SortedMap<String, String> settings,
        Optional<Digest> origin) {
    /** A new group of one owner. */
    public static final Charter NONE =
            new Charter(ImmutableSortedMap.of(), List.of(), ImmutableSortedMap.of(), Optional.empty());

    /**
     * Checks and copies the terms.
     *
     * @throws IllegalArgumentException if an operator is no party
     */
    public Charter {
        parties = ImmutableSortedMap.copyOf(parties);
        operators = List.copyOf(operators);
        settings = parties.isEmpty() ? ImmutableSortedMap.of() : ImmutableSortedMap.copyOf(settings);
        checkArgument(parties.values().containsAll(operators), "expected a party for each replica");
    }

    /** Whether the text can name a party: a lower-case letter, then at most 31 such letters, digits or hyphens. */
    public static boolean isName(String text) {
        return text.matches("[a-z][a-z0-9-]{0,31}");
    }

    /** The same terms for a recovered group. */
    public Charter withOrigin(Digest recovered) {
        return new Charter(parties, operators, settings, Optional.of(recovered));
    }

    Digest digest() {
        Digest.Hasher hasher = Digest.hasher().add(origin.orElse(Digest.ZERO));
        hasher.add(parties.size()).add(operators.size()).add(settings.size());
        Iterables.concat(parties.values(), operators, settings.keySet(), settings.values())
                .forEach(text -> hasher.addSized(ByteString.copyFromUtf8(text)));
        return hasher.digest();
    }
}
