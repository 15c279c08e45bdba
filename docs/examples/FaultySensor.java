import org.kingcobra.bft.*;
import org.kingcobra.fusion.service.*;
import org.kingcobra.fusion.service.ChannelRules.*;
import org.kingcobra.fusion.service.FusionRequests.*;

// A channel of four thermometers fuses their readings and names the faulty one. Needs brooks-iyengar.
void main() {
    String[] names = {"north", "east", "south", "west"};
    long[] degrees = {20, 21, 35, 20};
    try (ReplicaGroup group = Replicas.embedded(4, FusionService.MOUNT)) {
        List<Sensor> sensors = new ArrayList<>();
        List<Client> devices = new ArrayList<>();
        for (String name : names) {
            Client device = group.client(Identities.generate()); // each sensor signs with its own key
            sensors.add(new Sensor(device.id(), name));
            devices.add(device);
        }
        int tau = 1; // how many sensors may be faulty
        BigDecimal halfWidth = BigDecimal.valueOf(2); // how far an honest one may be from the truth
        ChannelRules rules = ChannelRules.periodic(new Unit("Cel", 0), Duration.ofMinutes(1), halfWidth, tau, sensors);
        Client owner = group.client(Identities.generate());
        owner.call(new CreateChannel("hall", rules));

        Instant now = Instant.now();
        for (int i = 0; i < names.length; i++) {
            SensorValue value = SensorValue.of(names[i], BigDecimal.valueOf(degrees[i]));
            devices.get(i).call(new SubmitValues("hall", List.of(value.at(now))));
        }

        ClosedRound round = owner.call(new GetLatest("hall", 1, Optional.empty())).getFirst();
        FusedValue fused = round.value().orElseThrow();
        IO.println(fused.lower() + " to " + fused.upper()); // prints: 19 to 22
        IO.println(names[round.result().accused().getFirst().sensor()]); // prints: south
    }
}
