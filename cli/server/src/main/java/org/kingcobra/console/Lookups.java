package org.kingcobra.console;

import com.google.common.collect.Streams;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Query;
import org.kingcobra.bft.RefusedException;
import org.kingcobra.court.CourtStatus;
import org.kingcobra.fusion.service.FusionStatus;
import org.kingcobra.mac.LedgerStatus;

/** Queries for something that may not exist. */
public final class Lookups {
    private static final List<Enum<?>> ABSENT = List.of(
            CoreStatus.UNKNOWN_REQUEST,
            CoreStatus.UNKNOWN_SERVICE,
            CoreStatus.NOT_A_READER,
            FusionStatus.UNKNOWN_CHANNEL,
            CourtStatus.CASE_UNKNOWN,
            CourtStatus.VERDICT_UNKNOWN,
            LedgerStatus.ASSET_UNKNOWN,
            LedgerStatus.COIN_UNKNOWN,
            LedgerStatus.COIN_RETIRED,
            LedgerStatus.PAYMENT_UNKNOWN);

    private Lookups() {}

    /** It is empty if the group lacks the service or the record, or hides it from this client. Any other refusal is thrown. */
    public static <R> Optional<R> find(Client client, Query<R> query) {
        return findIn(client::call, query);
    }

    /** Reads a list until it ends, or has at least this many entries. It is empty if the group lacks the service. */
    static <T> List<T> pages(
            QuerySource source, int pageSize, int enough, Function<Optional<T>, Query<List<T>>> pageAfter) {
        List<T> all = new ArrayList<>();
        List<T> page;
        do {
            page = findIn(source, pageAfter.apply(Streams.findLast(all.stream())))
                    .orElse(List.of());
            all.addAll(page);
        } while (page.size() == pageSize && all.size() < enough);
        return List.copyOf(all);
    }

    /** It is empty unless the reader governs the group, or is a viewer. */
    public static <T> List<T> ifGoverning(Supplier<List<T>> list) {
        try {
            return list.get();
        } catch (RefusedException e) {
            if (!e.is(CoreStatus.NOT_THE_AUTHORITY)) {
                throw e;
            }
            return List.of();
        }
    }

    static <R> Optional<R> findIn(QuerySource source, Query<R> query) {
        try {
            return Optional.of(source.call(query));
        } catch (RefusedException e) {
            if (ABSENT.stream().noneMatch(e::is)) {
                throw e;
            }
            return Optional.empty();
        }
    }
}
