package org.kingcobra.cli.fuse;

import java.math.BigDecimal;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.kingcobra.cli.UsageException;

/**
 * Notices numbers that sensors and loggers write instead of a reading. Equal codes would outvote the sensors that work.
 * Each may also be a true reading, so it is suspected only if no other reading of the file is near it.
 */
final class ErrorCodes {
    /**
     * The codes of the DS18B20 and its drivers, absolute zero, the limits of 16 bits, and the nines of loggers and
     * archives.
     */
    private static final List<BigDecimal> CODES = Stream.of(
                    ("-127 85 -196.6 185 -273.15 -32768 -32767 32767 65535 -3276.8 3276.7"
                                    + " 6553.5 -327.68 327.67 655.35 -99 -99.9 -99.99 -999 -999.9 -999.99 -6999 -7999 -9999 -9999.9"
                                    + " -99999 -999999 999 999.9 6999 7999 9999 9999.9 99999 999999")
                            .split(" ", -1))
            .map(BigDecimal::new)
            .toList();

    private static final double[] VALUES =
            CODES.stream().mapToDouble(BigDecimal::doubleValue).toArray();

    /** A reading is near a code within this share of the code. */
    private static final double NEAR = 0.25;

    /** A code that passed through a float differs from it by less than this share. */
    private static final double SAME = 1e-7;

    private final String[] seen = new String[VALUES.length];
    private final boolean[] isPlausible = new boolean[VALUES.length];

    /** @param valid numbers that the user has declared to be readings */
    ErrorCodes(List<BigDecimal> valid) {
        valid.forEach(number -> addOrdinary(number.doubleValue()));
    }

    void add(BigDecimal reading) {
        double value = reading.doubleValue();
        for (int i = 0; i < VALUES.length; i++) {
            if (Math.abs(value - VALUES[i]) <= SAME * Math.abs(VALUES[i])) {
                seen[i] = reading.stripTrailingZeros().toPlainString();
                return;
            }
        }
        addOrdinary(value);
    }

    private void addOrdinary(double value) {
        for (int i = 0; i < VALUES.length; i++) {
            isPlausible[i] |= Math.abs(value - VALUES[i]) <= NEAR * Math.abs(VALUES[i]);
        }
    }

    /** Refuses a file with suspected codes. */
    void check() throws UsageException {
        String suspects = IntStream.range(0, VALUES.length)
                .filter(i -> seen[i] != null && !isPlausible[i])
                .mapToObj(i -> seen[i])
                .collect(Collectors.joining(","));
        if (!suspects.isEmpty()) {
            throw new UsageException("some values are common error codes, far from all other readings: --missing="
                    + suspects + " leaves them out, and --valid=" + suspects + " fuses them");
        }
    }
}
