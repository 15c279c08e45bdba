package org.kingcobra.demo;

import com.google.common.primitives.Longs;
import com.google.protobuf.ByteString;
import org.kingcobra.court.Matter;

/** The goods of the demo: a buyer orders the square of a number. Buyers and arbiters can check it, but the group does not. */
final class SquareNumberGoods {
    private SquareNumberGoods() {}

    static ByteString order(long number) {
        return ByteString.copyFromUtf8(Long.toString(number));
    }

    static ByteString goods(long number, boolean isPoor) {
        return order(number * number + (isPoor ? 1 : 0));
    }

    /** Whether the buyer got no goods, or wrong ones. An order that is no number has no square, so it gives no claim. */
    static boolean isClaimTrue(Matter matter) {
        Long number = Longs.tryParse(matter.request().toStringUtf8());
        return number != null
                && matter.reply()
                        .filter(goods(number, /* isPoor= */ false)::equals)
                        .isEmpty();
    }
}
