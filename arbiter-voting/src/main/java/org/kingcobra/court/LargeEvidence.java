package org.kingcobra.court;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.ServiceMap;

/**
 * Stores the order and the goods of a case apart from it, if they exceed {@link CourtLimits#EVIDENCE_BYTES} together.
 *
 * <p>Each step rewrites its case, and each verdict removes old ones. The litigants could otherwise make that work 512 KiB larger, at
 * the cost of arbiters and of other litigants. The stored case and its stored verdict hold empty bytes instead, so every answer and
 * event must {@linkplain #restore restore} them.
 */
final class LargeEvidence {
    private record Evidence(ByteString request, Optional<ByteString> reply) {}

    private final ServiceMap<Long, Evidence> byCase;

    LargeEvidence(Definition service) {
        byCase = service.since(2).map("large-evidence", Long.class, Evidence.class);
    }

    /** Keeps the evidence of a new case if it is large, and returns the matter to store. */
    Matter add(long number, Matter matter) {
        if (matter.request().size() + matter.reply().map(ByteString::size).orElse(0) <= CourtLimits.EVIDENCE_BYTES) {
            return matter;
        }
        byCase.put(number, new Evidence(matter.request(), matter.reply()));
        return matter.withEvidence(ByteString.EMPTY, matter.reply().map(goods -> ByteString.EMPTY));
    }

    /** The stored matter of a case, with its evidence. */
    Matter restore(long number, Matter stored) {
        return byCase.get(number)
                .map(large -> stored.withEvidence(large.request, large.reply))
                .orElse(stored);
    }

    /** The stored verdict of a case, with its evidence. */
    Verdict restore(Verdict stored) {
        return stored.withMatter(restore(stored.number(), ((Verdict.Decision) stored.ground()).matter()));
    }

    boolean contains(long number) {
        return byCase.contains(number);
    }

    void remove(long number) {
        byCase.remove(number);
    }

    /** The first cases that fit one answer. A case with large evidence has a page of its own. */
    List<Long> page(Stream<Long> numbers) {
        List<Long> page = new ArrayList<>();
        Iterator<Long> rest = numbers.limit(CourtLimits.LISTED_CASES).iterator();
        while (rest.hasNext()) {
            long number = rest.next();
            if (contains(number)) {
                return page.isEmpty() ? List.of(number) : page;
            }
            page.add(number);
        }
        return page;
    }
}
