package org.kingcobra.http.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.netty.handler.codec.http.HttpResponseStatus;
import org.junit.jupiter.api.Test;
import org.kingcobra.bft.CoreStatus;
import org.kingcobra.bft.Reply;

class HttpProblemTest {
    @Test
    void anOpenCircuitBreakerIsAFailureOfTheServiceAndNoConflict() {
        assertEquals(
                HttpResponseStatus.INTERNAL_SERVER_ERROR,
                HttpProblem.statusOf(Reply.refused(CoreStatus.CIRCUIT_BREAKER_OPEN)));
    }
}
