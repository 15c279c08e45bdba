package org.kingcobra.arbiter.surveillance;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.collect.Lists;
import java.util.List;
import java.util.TreeSet;
import org.kingcobra.arbiter.surveillance.wire.SectorTerms;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Rational;
import org.kingcobra.request.TypeId;

/**
 * The sellers of one request type whom the authority watches and compares. Nobody can join by making up a key.
 *
 * @param members 1 to {@link #MEMBERS_MAX} distinct sellers
 * @param corruptMax how many members may be corrupt; a peer median needs more than twice as many quotes
 */
public record Sector(TypeId type, List<ClientId> members, int corruptMax, Norms norms, FlagCusum test) {
    public static final int MEMBERS_MAX = 64;

    /**
     * What an honest member keeps to in at least six rounds of seven. Amounts are in the ledger's unit of value.
     *
     * @param valueMax the appraised value of one reply, such as the upper bound of its bill of materials; positive
     * @param markupPerMille how far a price may exceed that value, and the quote of the cheapest honest peer
     * @param directPaymentsMax what a member may pay in a round without an escrow, including redeemed payment slips
     */
    public record Norms(long valueMax, int markupPerMille, long directPaymentsMax) {
        public Norms {
            checkArgument(
                    valueMax > 0 && markupPerMille >= 0 && directPaymentsMax >= 0,
                    "expected a positive value and limits of at least 0, got %s, %s and %s",
                    valueMax,
                    markupPerMille,
                    directPaymentsMax);
        }

        boolean isExcessive(long price, long reference) {
            return price > reference
                    && (reference == 0
                            || Rational.of(price - reference, reference).compareTo(Rational.perMille(markupPerMille))
                                    > 0);
        }
    }

    public Sector {
        members = List.copyOf(members);
        checkArgument(
                !members.isEmpty() && members.size() <= MEMBERS_MAX && new TreeSet<>(members).size() == members.size(),
                "expected 1 to %s distinct members",
                MEMBERS_MAX);
        checkArgument(
                corruptMax >= 0 && 2L * corruptMax < Math.max(1, members.size() - 1),
                "expected a corrupt minority of each member's %s peers, got %s",
                members.size() - 1,
                corruptMax);
    }

    static Sector of(SectorTerms wire) {
        return new Sector(
                new TypeId(wire.getType()),
                Lists.transform(wire.getMembersList(), ClientId::new),
                wire.getCorruptMax(),
                new Norms(wire.getValueMax(), wire.getMarkupPerMille(), wire.getDirectPaymentsMax()),
                new FlagCusum(wire.getAlarmBits()));
    }

    SectorTerms toWire() {
        return SectorTerms.newBuilder()
                .setType(type.number())
                .addAllMembers(Lists.transform(members, ClientId::key))
                .setCorruptMax(corruptMax)
                .setValueMax(norms.valueMax)
                .setMarkupPerMille(norms.markupPerMille)
                .setDirectPaymentsMax(norms.directPaymentsMax)
                .setAlarmBits(test.alarmBits())
                .build();
    }
}
