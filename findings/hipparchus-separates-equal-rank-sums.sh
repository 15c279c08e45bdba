#!/usr/bin/env bash
# Hipparchus 4.1: the Mann-Whitney test gives a tiny p value for two small samples with equal rank sums, where p is exactly 1.
# The two samples below share the ranks 1 to 16, and both sum to 68. Commons Statistics 1.2 is the control.
# Why it matters: the two sensors or sellers that agree best are reported as the most different.
source "$(dirname "$0")/common.bash"
libraries org.hipparchus:hipparchus-stat:4.1 org.apache.commons:commons-statistics-inference:1.2
cat >"$folder/Shown.java" <<'JAVA'
import org.apache.commons.statistics.inference.MannWhitneyUTest;

class Shown {
    public static void main(String[] arguments) {
        double[] one = {1, 4, 5, 8, 9, 12, 13, 16};
        double[] other = {2, 3, 6, 7, 10, 11, 14, 15};
        System.out.printf("Commons Statistics: %.5f%n", MannWhitneyUTest.withDefaults().test(one, other).getPValue());
        System.out.printf("Hipparchus: %.5f%n", new org.hipparchus.stat.inference.MannWhitneyUTest().mannWhitneyUTest(one, other));
    }
}
JAVA
expect 'Commons Statistics: 1.00000
Hipparchus: 0.00016' "$(java -cp "$libraries" "$folder/Shown.java")"
