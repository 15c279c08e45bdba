#!/usr/bin/env bash
# Java 17 against Java 25, x86-64: nine of ten times in nanoseconds since 1970 that are held in a double have another text
# (1.76661344388758656E18 against 1.7666134438875866E18), and so have 2E23 and 8.41E21; Math.tanh and Math.cbrt give other results in the last place.
# Why it matters: if a group ran two Java versions at once, a service that answers with such a
# number would make honest replicas contradict each other. Integers, and StrictMath, are safe.
# JAVA_17 and JAVA_25 name the homes of the two; any JDK builds of these versions will do.
source "$(dirname "$0")/common.bash"
: "${JAVA_17:?expected the home of a JDK 17}" "${JAVA_25:?expected the home of a JDK 25}"
cat >"$folder/Numbers.java" <<'JAVA'
import java.util.SplittableRandom;
import java.util.function.DoubleUnaryOperator;

class Numbers {
    static long digest(DoubleUnaryOperator function) {
        SplittableRandom random = new SplittableRandom(1);
        long digest = 0;
        for (int i = 0; i < 300_000; i++) {
            digest = digest * 31 + Double.doubleToLongBits(function.applyAsDouble(random.nextDouble() * 20 - 10));
        }
        return digest;
    }

    public static void main(String[] arguments) {
        System.out.println("tanh " + digest(Math::tanh));
        System.out.println("cbrt " + digest(Math::cbrt));
        System.out.println("strict-tanh " + digest(StrictMath::tanh));
        System.out.println("strict-cbrt " + digest(StrictMath::cbrt));
        System.out.println("sin " + digest(Math::sin));
        System.out.println("text " + 2e23 + " " + 8.41e21);
        SplittableRandom random = new SplittableRandom(1);
        for (int i = 0; i < 100_000; i++) {
            long nanos = 1_766_000_000_000_000_000L + random.nextLong(1L << 50);
            System.out.println("nanos " + (double) nanos);
        }
    }
}
JAVA
"$JAVA_17/bin/java" "$folder/Numbers.java" >"$folder/17"
"$JAVA_25/bin/java" "$folder/Numbers.java" >"$folder/25"
expect 'nanos: 91177 of 100000 differ
text: 1 of 1 differ
tanh: 1 of 1 differ
cbrt: 1 of 1 differ
strict-tanh: 0 of 1 differ
strict-cbrt: 0 of 1 differ
sin: 0 of 1 differ' "$(for what in nanos text tanh cbrt strict-tanh strict-cbrt sin; do
    paste -d' ' <(grep "^$what " "$folder/17" | cut -d' ' -f2- | tr ' ' _) <(grep "^$what " "$folder/25" | cut -d' ' -f2- | tr ' ' _) |
        awk -v what="$what" '{ differ += ($1 "") != ($2 "") } END { print what ": " differ + 0 " of " NR " differ" }'
done)"
