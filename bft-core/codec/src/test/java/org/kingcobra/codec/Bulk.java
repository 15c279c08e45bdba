package org.kingcobra.codec;

import com.google.protobuf.DescriptorProtos.SourceCodeInfo;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Duration;
import java.time.LocalDate;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.kingcobra.bft.schema.Since;

/** Each field has a cheap encoding for something that takes memory. The fuzzer uses this record too. */
public record Bulk(
        List<Long> numbers,
        List<Chain> chains,
        List<BigInteger> integers,
        List<BigDecimal> decimals,
        Optional<SourceCodeInfo> generated,
        List<LocalDate> dates,
        List<Bulk> nested,
        List<Fork> forks,
        @Since(2) List<Optional<Duration>> added) {
    record Chain(Optional<Chain> next) {}

    sealed interface Fork {}

    record Plain(char character, double real, UUID id) implements Fork {}

    enum Listed implements Fork {
        OLD,
        @Since(2)
        NEW
    }
}
