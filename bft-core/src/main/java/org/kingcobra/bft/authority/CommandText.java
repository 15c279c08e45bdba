package org.kingcobra.bft.authority;

import static java.util.Objects.requireNonNull;
import static org.kingcobra.bft.internal.bytes.ByteStrings.hex;

import com.google.common.collect.Maps;
import com.google.common.collect.SortedMapDifference;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.kingcobra.bft.internal.text.SafeText;
import org.kingcobra.bft.internal.wire.AuthorityCommandProto;
import org.kingcobra.bft.internal.wire.ReconfigureProto;
import org.kingcobra.bft.membership.Authority;
import org.kingcobra.bft.model.ClientId;

/** Describes a command of the authority to those who are asked to approve it. Keys are never abbreviated. */
final class CommandText {
    private CommandText() {}

    static String of(AuthorityCommandProto command) {
        return switch (command.getCommandCase()) {
            case RECONFIGURE -> of(command.getReconfigure());
            case CLIENT_POLICY ->
                command.getClientPolicy().getRestricted() ? "serve only the permitted clients" : "serve every client";
            case AUTHORITY -> ofTransfer(command);
            case FREE_STORAGE ->
                SafeText.line("delete all that " + command.getFreeStorage().getParty()
                        + " has created or last enlarged in the map "
                        + command.getFreeStorage().getMap() + " of "
                        + command.getFreeStorage().getService());
            case SUSPEND -> "suspend the clients of " + SafeText.line(command.getSuspend());
            case LIFT_SUSPENSION -> "lift the suspension of " + SafeText.line(command.getLiftSuspension());
            case UPGRADE ->
                "switch the service with tag " + command.getUpgrade().getTag() + " to version "
                        + command.getUpgrade().getVersion();
            case LIFT ->
                "lift the conviction of " + hex(command.getLift().getKey()) + ": "
                        + SafeText.json(command.getLift().getReasonBytes());
            case ERASE -> "erase the data that services have removed or overwritten";
            case RESUME -> "let standbys replace further convicted voters";
            case REQUEST -> "run the request " + hex(command.getRequest());
            case RETRACT -> "retract the sender's approvals";
            case COMMAND_NOT_SET -> "do nothing";
        };
    }

    private static String of(ReconfigureProto change) {
        String at = change.getAddress().isEmpty() ? "" : " at " + SafeText.line(change.getAddress());
        String party = change.getParty().isEmpty() ? "" : ", run by " + SafeText.line(change.getParty());
        String key = " the key " + hex(change.getKey()) + at + party;
        return switch (change.getKind()) {
            case ADD -> "add replica " + change.getReplica() + " with" + key;
            case ADD_STANDBY -> "add standby " + change.getReplica() + " with" + key;
            case ADD_SUCCESSOR ->
                "replace replica " + change.getPredecessor() + " by replica " + change.getReplica() + " with" + key;
            case MOVE -> "reach replica " + change.getReplica() + at + party;
            case REMOVE ->
                "remove replica " + change.getReplica() + party
                        + (change.getMayLowerF() ? ", even if the group then tolerates fewer faults" : "");
            default -> "do nothing";
        };
    }

    private static String ofTransfer(AuthorityCommandProto command) {
        Authority next = Authority.decode(command.getAuthority());
        List<String> changes = new ArrayList<>(
                command.getReplaced().getPartiesCount() == 0 ? List.of(of(next)) : difference(command, next));
        command.getReplicasList().forEach(change -> changes.add(of(change)));
        return String.join("; ", changes);
    }

    private static List<String> difference(AuthorityCommandProto command, Authority next) {
        Authority present = Authority.decode(command.getReplaced());
        SortedMapDifference<String, ClientId> keys = Maps.difference(present.keysByParty(), next.keysByParty());
        List<String> changes = new ArrayList<>();
        keys.entriesOnlyOnLeft().keySet().forEach(party -> changes.add("expel " + party));
        keys.entriesOnlyOnRight()
                .forEach((party, key) -> changes.add("admit " + party + " with the key " + hex(key.key())
                        + (party.equals(command.getReturning())
                                ? ", which RETURNS and gets the former clients and coins"
                                : "")));
        keys.entriesDiffering()
                .forEach((party, key) -> changes.add("give " + party + " the new key "
                        + hex(requireNonNull(key.rightValue()).key()) + " instead of "
                        + hex(requireNonNull(key.leftValue()).key())
                        + (party.equals(command.getLostKeyOf())
                                ? ", which is LOST OR STOLEN, so " + party + " need not approve"
                                : "")));
        if (next.parties().isEmpty()) {
            changes.add(of(next));
        } else if ((changes.isEmpty() && command.getReplicasCount() == 0)
                || next.threshold() != present.threshold()
                || next.keys().size() != present.keys().size()) {
            changes.add("require " + next.threshold() + " of " + next.keys().size() + " approvals instead of "
                    + present.threshold() + " of " + present.keys().size());
        }
        return changes;
    }

    private static String of(Authority next) {
        return next.keys().stream()
                .map(key -> (next.parties().isEmpty() ? "" : next.parties().get(key) + "=") + hex(key.key()))
                .collect(Collectors.joining(" ", "hand the group over to " + next.threshold() + " of ", ""));
    }
}
