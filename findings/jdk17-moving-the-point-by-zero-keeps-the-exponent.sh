#!/usr/bin/env bash
# Java 17 against Java 25: BigDecimal.movePointRight(0) of 1E+3 is 1E+3 on Java 17, and 1000 on Java 25. The two are not equal.
# Its Javadoc promises a scale of at least 0 in both. Any other distance agrees, and so does scaleByPowerOfTen.
# Why it matters: amount.stripTrailingZeros().movePointRight(decimals) is a common way to get minor units, and the yen has no decimals.
# Replicas on the two releases then store and print different amounts.
# JAVA_17 and JAVA_25 name the homes of the two.
source "$(dirname "$0")/common.bash"
: "${JAVA_17:?expected the home of a JDK 17}" "${JAVA_25:?expected the home of a JDK 25}"
cat >"$folder/Yen.java" <<'JAVA'
import java.math.BigDecimal;

class Yen {
    public static void main(String[] arguments) {
        BigDecimal amount = new BigDecimal("1000").stripTrailingZeros();
        System.out.println(amount.movePointRight(0) + " " + amount.movePointRight(2) + " " + amount.scaleByPowerOfTen(0));
    }
}
JAVA
expect '1E+3 100000 1E+3
1000 100000 1E+3' "$("$JAVA_17/bin/java" "$folder/Yen.java" && "$JAVA_25/bin/java" "$folder/Yen.java")"
