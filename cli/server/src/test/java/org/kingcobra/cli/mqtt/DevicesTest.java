package org.kingcobra.cli.mqtt;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.kingcobra.fusion.HalfWidth;
import org.kingcobra.fusion.service.FusionRequests.ExcludeSensor;
import org.kingcobra.fusion.service.FusionRequests.SetHalfWidth;

/** Messages in the shapes of real devices. */
class DevicesTest {
    private static void assertResult(String expected, BridgeRig rig) {
        rig.feed(0);
        rig.reach(605);
        assertEquals(1, rig.results.size(), rig.log::toString);
        String json = Reports.fused(rig.results.get(0), rig.readingBuffer.config());
        assertTrue(json.contains(expected.replace('\'', '"')), json);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            hall=zigbee2mqtt/+#temperature | zigbee2mqtt/a | {"temperature":21.5,"update":{"state":"idle"},"voltage":null}
            hall/a=z/Living room#/temperature | z/Living room | {"temperature":21.5}
            hall=z/+/+#temperature | z/cellar/a | {"temperature":21.5}
            hall=tele/+/SENSOR#AM2301.Temperature | tele/a/SENSOR | {"Time":"2027-01-15T09:00:00","AM2301":{"Temperature":21.5}}
            hall/a=tele/boiler/SENSOR#/DS-2/T | tele/boiler/SENSOR | {"DS-1":{"T":60},"DS-2":{"T":21.5}}
            hall=tele/+/SENSOR#/ENERGY/Voltage/1 | tele/a/SENSOR | {"ENERGY":{"Voltage":[231,21.5,230]}}
            hall=shellies/+/sensor/temperature | shellies/a/sensor/temperature | 21.50
            hall=shellies/+/info#/tmp/tC#/unixtime | shellies/a/info | {"time":"17:42","unixtime":1800000000,"tmp":{"tC":21.5}}
            hall=+/status/temperature:0#tC | a/status/temperature:0 | {"id":0,"tC":21.5,"tF":70.7}
            hall=+/events/rpc#params.temperature:0.tC | a/events/rpc | {"params":{"ts":1.5,"temperature:0":{"tC":21.5}}}
            hall=+/sensor/temp/state | a/sensor/temp/state | 21.5
            hall=ha/sensor/+/state | ha/sensor/a/state | 21.5000003814697
            hall=v3/farm@ttn/devices/+/up#/up/t#/at | v3/farm@ttn/devices/a/up | {"at":"2027-01-15T08:00:00.123456789Z","up":{"t":21.5}}
            hall=v3/+/devices/+/up#up.0.air.t | v3/farm@ttn/devices/a/up | {"up":[{"air":{"t":21.5}}]}
            hall=device/+/event/up#object.t#time | device/a/event/up | {"time":"2027-01-15T08:00:00+00:00","object":{"t":21.5}}
            hall=device/+/event/up#object.t | device/a/event/up | {"time":"2027-01-15T08:30:00Z","object":{"t":21.5}}
            hall=rtl_433/Nexus-TH/1/+/temperature_C | rtl_433/Nexus-TH/1/a/temperature_C | 21.5
            hall/a=rtl_433/Nexus-TH/2/+/temperature_C | rtl_433/Nexus-TH/2/37/temperature_C | 21.5
            hall=r/+#temperature_C | r/a | {"time":"2027-01-15 09:00:00","unit":3,"temperature_C":21.5}
            hall=$aws/things/+/shadow#state.reported.t | $aws/things/a/shadow | {"state":{"reported":{"t":21.5}}}
            hall=+#/pm2.5/µg~1m3/%23text | a | {"pm2.5":{"µg/m3":{"#text":"21.5"}}}
            hall=+#/1/t | a | [{"t":3},{"t":21.5}]
            hall=+#/3303/0/5700 | a | [{"bn":"/3303/0/","n":"5700","v":21.5},{"n":"5601","v":-3}]
            hall=+ | a | "21.5"
            """)
    void aShapeFuses(String route, String topic, String payload) {
        boolean isOwn = route.startsWith("hall/");
        BridgeRig rig = new BridgeRig(
                ChannelRoutes.parse(isOwn ? List.of() : List.of(route), isOwn ? List.of(route) : List.of(), List.of()),
                1,
                "a");
        rig.send(topic, payload, 0);
        assertResult("'FUSED','value':21.5,", rig);
    }

    @Test
    void theOptionsNameAServicesChannelByItsFullName() {
        ChannelRoutes routes = ChannelRoutes.parse(
                        List.of("fleet/truck"),
                        List.of("fleet/truck/b=probe"),
                        List.of("fleet/truck=1m", "fleet/truck/b=2m"))
                .get(0);
        assertEquals("sensors/fleet/truck/a", routes.of("a").filter());
        assertEquals("probe", routes.of("b").filter());
        assertEquals(
                List.of(Duration.ofMinutes(1), Duration.ofMinutes(2)), List.of(routes.hold("a"), routes.hold("b")));
        assertEquals("kingcobra/fleet/truck/fused", routes.output("fused"));
    }

    @Test
    void aResultNamesTheExcludedSensorAndSaysThatDetectionIsOff() {
        BridgeRig rig =
                new BridgeRig(ChannelRoutes.parse(List.of("hall=+"), List.of(), List.of()), 1, "a", "b", "c", "d");
        rig.bridge.call(new ExcludeSensor("hall", "c"));
        rig.bridge.call(new ExcludeSensor("hall", "d"));
        rig.bridge.call(new SetHalfWidth("hall", HalfWidth.parse("1+10%")));
        List.of("a", "b", "c").forEach(sensor -> rig.send(sensor, "20", 0));
        assertResult(
                "'lo':17,'hi':23,'unit':'Cel','sensors':2,'accused':[],'alarmed':[],'silent':[],'excluded':['c','d'],'detectionIsOff':true",
                rig);
    }

    @Test
    void threeMakesFuseInOneChannelAndTheSilentSensorIsNamed() {
        List<String> own = List.of("hall/b=tele/boiler#/DS-1/T", "hall/c=tele/boiler#/DS-2/T", "hall/d=shellies/ht/t");
        BridgeRig rig = new BridgeRig(
                ChannelRoutes.parse(List.of("hall=z/+#t"), own, List.of()), 1, "a", "b", "c", "d", "room.1");
        rig.send("z/d", "99", 0);
        rig.send("z/a", "{\"t\":0.0}", 0);
        rig.send("tele/boiler", "{\"DS-1\":{\"T\":-0.5},\"DS-2\":{\"T\":0.3}}", 0);
        rig.send("shellies/ht/t", "-0.0", 0);
        assertResult("'lo':-0.7,'hi':0.5,'unit':'Cel','sensors':4,'accused':[],'alarmed':[],'silent':['room.1']", rig);
    }
}
