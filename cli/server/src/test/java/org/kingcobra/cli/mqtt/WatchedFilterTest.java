package org.kingcobra.cli.mqtt;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.hivemq.client.mqtt.mqtt3.message.publish.Mqtt3Publish;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class WatchedFilterTest {
    @Test
    void aSilenceIsLoggedOnceAndOnlyAFreshMessageEndsIt() {
        List<String> log = new ArrayList<>();
        Duration second = Duration.ofSeconds(1);
        WatchedFilter watched = new WatchedFilter("a/+", second, "advice", message -> log.add("got"), log::add);
        watched.advance(second);
        watched.receive(Mqtt3Publish.builder().topic("a/b").retain(true).build());
        watched.advance(second);
        watched.advance(second);
        watched.receive(Mqtt3Publish.builder().topic("a/b").build());
        watched.advance(second);
        assertEquals(List.of("got", "no message arrives on a/+: advice", "messages arrive on a/+ again", "got"), log);
    }
}
