import java.util.*;
import org.kingcobra.bft.*;
import org.kingcobra.fusion.*;
import org.kingcobra.fusion.service.*;
import org.kingcobra.fusion.service.ChannelRules.*;

/** A channel of four thermometers fuses their readings and names the faulty one. Needs brooks-iyengar. */
public class FaultySensor {
    public static void main(String[] arguments) {
        String[] names = {"north", "east", "south", "west"};
        long[] degrees = {20, 21, 35, 20};
        try (ReplicaGroup group = Replicas.embedded(4, FusionService.MOUNT)) {
            List<Sensor> sensors = new ArrayList<>();
            List<FusionClient> devices = new ArrayList<>();
            for (String name : names) {
                Client device = group.client(Identities.generate()); // each sensor signs with its own key
                sensors.add(new Sensor(device.id(), name));
                devices.add(new FusionClient(device));
            }
            int tau = 1; // how many sensors may be faulty
            ChannelRules rules = new ChannelRules(
                    new ChannelRules.Unit("Celsius", 0),
                    sensors,
                    tau,
                    ReadingLimits.ANY,
                    Estimator.BI_MIDPOINT,
                    CloseRule.WHEN_COMPLETE,
                    1);
            FusionClient owner = new FusionClient(group.client(Identities.generate()));
            FusionConfig channel = owner.create("hall", rules).join().orThrow();

            for (int i = 0; i < names.length; i++) {
                devices.get(i)
                        .submit(channel, new Reading(1, degrees[i] - 2, degrees[i] + 2))
                        .join()
                        .orThrow();
            }

            ClosedRound round = owner.round("hall", 1).join().orThrow();
            if (round.result() instanceof FusionResult.Fused fused) {
                System.out.println(fused.bounds().lo() + " to " + fused.bounds().hi()); // prints: 19 to 22
                System.out.println(names[fused.accused().get(0).sensor()]); // prints: south
            }
        }
    }
}
