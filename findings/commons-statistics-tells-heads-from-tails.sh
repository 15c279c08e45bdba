#!/usr/bin/env bash
# Commons Statistics 1.2: the two-sided binomial test of a fair coin gives different p values for 60 heads and for 60 tails of 100.
# The exact value is 0.0569 for both. The library gives 0.0460 for heads, which crosses the usual level of 5 %.
# Why it matters: a p value that is too small is a false accusation. Our detectors use whole numbers, and their tests use exact sums.
source "$(dirname "$0")/common.bash"
libraries org.apache.commons:commons-statistics-inference:1.2
cat >"$folder/Shown.java" <<'JAVA'
import java.math.BigInteger;
import org.apache.commons.statistics.inference.BinomialTest;

class Shown {
    public static void main(String[] arguments) {
        BigInteger ways = BigInteger.ONE;
        BigInteger tail = BigInteger.ZERO;
        for (int heads = 0; heads <= 40; heads++) {
            tail = tail.add(ways);
            ways = ways.multiply(BigInteger.valueOf(100 - heads)).divide(BigInteger.valueOf(heads + 1));
        }
        System.out.printf("exact: %.4f%n", Math.scalb(2 * tail.doubleValue(), -100));
        System.out.printf("60 tails: %.4f%n", BinomialTest.withDefaults().test(100, 40, 0.5).getPValue());
        System.out.printf("60 heads: %.4f%n", BinomialTest.withDefaults().test(100, 60, 0.5).getPValue());
    }
}
JAVA
expect 'exact: 0.0569
60 tails: 0.0569
60 heads: 0.0460' "$(java -cp "$libraries" "$folder/Shown.java")"
