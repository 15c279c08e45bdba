#!/usr/bin/env bash
# JDistlib 0.4.5: the signed-rank test gives the same result whatever the signs are.
# The second sample balances exactly, with a rank sum of 18 on each side, so its p is 1. The library gives 36 and 0.0078 for both samples.
# Why it matters: a sensor whose errors cancel is reported as biased.
source "$(dirname "$0")/common.bash"
libraries net.sourceforge.jdistlib:jdistlib:0.4.5
cat >"$folder/Shown.java" <<'JAVA'
import net.sourceforge.jdistlib.disttest.DistributionTest;
import net.sourceforge.jdistlib.disttest.TestKind;

class Shown {
    static void show(String name, double... errors) {
        double[] result = DistributionTest.wilcoxon_test(errors, 0, true, TestKind.TWO_SIDED);
        System.out.printf("%s: rank sum %.0f, p %.4f%n", name, result[0], result[1]);
    }

    public static void main(String[] arguments) {
        show("all positive", 1, 2, 3, 4, 5, 6, 7, 8);
        show("balanced", 1, -2, -3, 4, -5, 6, 7, -8);
    }
}
JAVA
expect 'all positive: rank sum 36, p 0.0078
balanced: rank sum 36, p 0.0078' "$(java -cp "$libraries" "$folder/Shown.java")"
