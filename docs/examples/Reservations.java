import com.google.protobuf.ByteString;
import org.kingcobra.bft.*;
import org.kingcobra.bft.state.*;

/** A service with agreed time and refusals: a room stays reserved for one hour. */
public record Reservations(ReplicatedMap<String, Long> until) implements Service {
    static final long HOUR_MICROS = 3_600_000_000L;

    enum Refusal implements Status {
        ROOM_TAKEN;

        @Override
        public int code() {
            return FIRST_SERVICE_CODE + 900 + ordinal(); // above the codes of KingCobra's own services
        }
    }

    @Override
    public Reply apply(Ordered command, Context context) {
        String room = command.payload().toStringUtf8();
        long now = command.agreedTimeMicros(); // equal on all replicas, unlike their clocks
        if (now < until.get(room).orElse(0L)) {
            return Reply.refused(Refusal.ROOM_TAKEN, room + " is taken");
        }
        until.put(room, now + HOUR_MICROS);
        return Reply.done(room + " is yours");
    }

    @Override
    public Reply read(ByteString room) { // runs without ordering
        return Reply.done("free from hour " + until.get(room.toStringUtf8()).orElse(0L) / HOUR_MICROS);
    }

    public static void main(String[] arguments) {
        var clock = new java.util.concurrent.atomic.AtomicReference<>(java.time.Instant.parse("1970-01-01T09:00:00Z"));
        Mount mount = new Mount(1, "rooms", space -> new Reservations(space.map("until", Codec.STRING, Codec.LONG)));
        try (ReplicaGroup group = Replicas.embedded(4, GroupOptions.DEFAULT.withManualClock(clock::get), mount)) {
            Client alice = group.client(Identities.generate());
            Client bob = group.client(Identities.generate());
            System.out.println(alice.execute("attic").text()); // prints: attic is yours
            System.out.println(bob.execute("attic").is(Refusal.ROOM_TAKEN)); // prints: true
            System.out.println(bob.read("attic").text()); // prints: free from hour 10
            clock.updateAndGet(now -> now.plusSeconds(3_600));
            group.syncClocks();
            System.out.println(bob.execute("attic").text()); // prints: attic is yours
        }
    }
}
