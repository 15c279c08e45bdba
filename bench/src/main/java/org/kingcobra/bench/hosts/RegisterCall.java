package org.kingcobra.bench.hosts;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.base.Joiner;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * One line of a history.
 *
 * @param written the value of a swap, which no other swap has; 0 for a read
 * @param found the value that the register had; empty if there was no answer
 */
public record RegisterCall(long register, long written, long calledMicros, long endedMicros, Optional<Long> found) {
    private static final Pattern LINE = Pattern.compile("(read -?\\d+ 0|swap -?\\d+ [1-9]\\d*)( -?\\d+){2} (\\d+|\\?)");

    public RegisterCall {
        checkArgument(calledMicros <= endedMicros, "expected an end after %s, got %s", calledMicros, endedMicros);
    }

    public static RegisterCall parse(String line) {
        checkArgument(LINE.matcher(line).matches(), "expected a line of kingcobra bench record, got '%s'", line);
        String[] words = line.split(" ", -1);
        return new RegisterCall(
                Long.parseLong(words[1]),
                Long.parseLong(words[2]),
                Long.parseLong(words[3]),
                Long.parseLong(words[4]),
                words[5].equals("?") ? Optional.empty() : Optional.of(Long.parseLong(words[5])));
    }

    public boolean isSwap() {
        return written != 0;
    }

    public String line() {
        String answer = found.map(String::valueOf).orElse("?");
        return Joiner.on(' ').join(isSwap() ? "swap" : "read", register, written, calledMicros, endedMicros, answer);
    }
}
