package org.kingcobra.sim.internal.model;

import static org.kingcobra.sim.internal.model.CoreRefusal.require;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToLongBiFunction;
import org.kingcobra.bft.internal.wire.AuthorityCommandProto;
import org.kingcobra.bft.internal.wire.ClientPolicyProto;
import org.kingcobra.bft.model.ClientId;

/** The model of the authority's approvals, and of the clients that it permits (docs/explanation/reconfiguration.md). */
final class ModelAuthority {
    private static final int OPEN_PER_KEY_MAX = 64;
    private static final long LIFETIME_MICROS = TimeUnit.DAYS.toMicros(1);

    private record Approval(ClientId key, AuthorityCommandProto command, long atMicros) {}

    private final ModelMembers members;
    private final List<Approval> open = new ArrayList<>();
    private final Set<ClientId> listed = new TreeSet<>();
    private ClientPolicyProto policy = ClientPolicyProto.getDefaultInstance();

    ModelAuthority(ModelMembers members) {
        this.members = members;
    }

    private boolean holdsAuthority(ClientId key) {
        return members.newest()
                .authority()
                .filter(held -> held.keys().contains(key))
                .isPresent();
    }

    private boolean isRegistrar(ClientId key) {
        return policy.getRegistrar().equals(key.key());
    }

    /** @param deposits a key's deposit in the service with a tag */
    boolean serves(ClientId key, ToLongBiFunction<Integer, ClientId> deposits) {
        return !policy.getRestricted()
                || listed.contains(key)
                || isRegistrar(key)
                || holdsAuthority(key)
                || members.isMember(key)
                || (policy.getDepositService() != 0
                        && deposits.applyAsLong(policy.getDepositService(), key) >= policy.getDepositMin());
    }

    /**
     * Counts an approval, and returns whether it was the last that the command needed.
     *
     * @param check refuses the command, or returns its effect
     */
    boolean approve(CoreModel.Step step, AuthorityCommandProto command, Supplier<Runnable> check) {
        ClientId key = step.sender();
        if (isRegistrar(key) && (command.hasPermit() || command.hasRevoke())) {
            check.get().run();
            open.removeIf(each -> clientOf(each.command).equals(clientOf(command)));
            return true;
        }
        long number = members.newest().number();
        require(holdsAuthority(key), CoreRefusal.APPROVAL_OF_A_STRANGER);
        require(command.getConfiguration() == number, CoreRefusal.APPROVAL_FOR_ANOTHER_CONFIGURATION);
        open.removeIf(each ->
                each.command.getConfiguration() != number || step.nowMicros() - each.atMicros >= LIFETIME_MICROS);
        if (command.hasRetract()) {
            open.removeIf(each -> each.key.equals(key));
            return true;
        }
        Runnable effect = check.get();
        long others = open.stream()
                .filter(each -> !each.key.equals(key) && each.command.equals(command))
                .count();
        if (others + 1 >= members.newest().authority().orElseThrow().threshold()) {
            effect.run();
            open.clear();
            return true;
        }
        long own = open.stream()
                .filter(each -> each.key.equals(key) && !each.command.equals(command))
                .count();
        require(own < OPEN_PER_KEY_MAX, CoreRefusal.TOO_MANY_OPEN_APPROVALS);
        open.removeIf(each -> each.key.equals(key) && each.command.equals(command));
        open.add(new Approval(key, command, step.nowMicros()));
        return false;
    }

    /** The client that a command puts on the list or takes off it; empty for other commands. */
    private static ByteString clientOf(AuthorityCommandProto command) {
        return command.getPermit().concat(command.getRevoke());
    }

    Runnable serve(ClientPolicyProto wanted, Predicate<Integer> isInForce) {
        int tag = wanted.getDepositService();
        require(tag == 0 || isInForce.test(tag), CoreRefusal.POLICY_WITH_AN_UNKNOWN_SERVICE);
        require(
                (wanted.getRegistrar().isEmpty() || wanted.getRegistrar().size() == ClientId.BYTES)
                        && (tag == 0 ? wanted.getDepositMin() == 0 : wanted.getDepositMin() > 0),
                CoreRefusal.POLICY_MALFORMED);
        return () -> policy = wanted;
    }

    Runnable permit(ByteString key) {
        require(key.size() == ClientId.BYTES, CoreRefusal.PERMIT_WITHOUT_A_KEY);
        return () -> listed.add(new ClientId(key));
    }

    Runnable revoke(ByteString key) {
        require(key.size() == ClientId.BYTES, CoreRefusal.PERMIT_WITHOUT_A_KEY);
        require(listed.contains(new ClientId(key)), CoreRefusal.REVOKED_CLIENT_IS_NOT_LISTED);
        return () -> listed.remove(new ClientId(key));
    }
}
