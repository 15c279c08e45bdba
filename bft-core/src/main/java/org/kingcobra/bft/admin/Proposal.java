package org.kingcobra.bft.admin;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.kingcobra.bft.authority.AuthorityCommands;
import org.kingcobra.bft.membership.Authority;
import org.kingcobra.bft.model.ClientId;

/**
 * A command of the group's authority that waits for more approvals (docs/internals/reconfiguration.md).
 *
 * @param number counts the group's proposals, from 1
 * @param configuration the one in which it was opened. A proposed change of the group ends with it
 * @param encoded see {@link #command}
 * @param approvals oldest first
 */
public record Proposal(long number, long configuration, ByteString encoded, List<Approval> approvals) {
    /** How long an approval counts, in agreed time. */
    public static final Duration APPROVAL_LIFETIME = Duration.ofDays(7);

    /** The consent of one key of the authority, at an agreed time. */
    public record Approval(ClientId key, Instant time) {}

    /** The answer to {@link AuthorityCommands#proposalsAfter}. It is empty after the last proposal. */
    public record Listing(List<Proposal> proposals) {}

    public Proposal {
        approvals = List.copyOf(approvals);
    }

    /** The command that runs at the last approval. */
    public AuthorityCommands.Command command() {
        return AuthorityCommands.Command.decode(encoded);
    }

    /** The keys that have approved, oldest first. */
    public List<ClientId> approvers() {
        return approvals.stream().map(Approval::key).toList();
    }

    /** The parties that {@linkplain AuthorityCommands.Command#needsApprovalOf must still approve}, regardless of the threshold. */
    public List<String> missingParties(Authority authority) {
        AuthorityCommands.Command command = command();
        return authority.parties().entrySet().stream()
                .filter(party -> command.needsApprovalOf(party.getValue(), party.getKey()))
                .filter(party -> !approvers().contains(party.getKey()))
                .map(Map.Entry::getValue)
                .toList();
    }
}
