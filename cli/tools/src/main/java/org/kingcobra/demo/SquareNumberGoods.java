package org.kingcobra.demo;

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

    /** Whether the buyer got no goods, or wrong ones. */
    static boolean isClaimTrue(Matter matter) {
        ByteString right = goods(Long.parseLong(matter.request().toStringUtf8()), /* isPoor= */ false);
        return matter.reply().filter(right::equals).isEmpty();
    }
}
