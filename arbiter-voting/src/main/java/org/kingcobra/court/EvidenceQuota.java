package org.kingcobra.court;

import java.util.stream.Stream;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.service.Definition;
import org.kingcobra.bft.service.ServiceCell;
import org.kingcobra.bft.service.ServiceIndex;
import org.kingcobra.bft.service.ServiceMap;

/**
 * Counts the evidence of cases against the accounts of their claimants. The court has no general storage quota, because
 * that could refuse a defence or a vote.
 *
 * <p>An account may hold as many bytes as remain free of an eighth of the group's storage. Other accounts cannot take its
 * guaranteed part, which is one case of any size, or a party's share.
 */
final class EvidenceQuota {
    private static final int STORAGE_PARTS = 8;

    /** About the size of a case of five seats without its evidence. */
    private static final int CASE_BYTES = 1 << 10;

    private static final int GUARANTEED_BYTES = 2 * CourtLimits.EVIDENCE_BYTES;

    private record Charge(ClientId account, int bytes) {}

    private final Definition service;
    private final ServiceMap<Long, Charge> charges;
    private final ServiceIndex<ClientId, Long, Charge> byAccount;
    private final ServiceMap<ClientId, Long> heldBytes;
    private final ServiceCell<Long> totalBytes;

    EvidenceQuota(Definition service, String name) {
        this.service = service;
        charges = service.map(name, Long.class, Charge.class);
        byAccount = charges.index(name + "-by-account", ClientId.class, Charge::account);
        heldBytes = service.map(name + "-held", ClientId.class, Long.class);
        totalBytes = service.cell(name + "-total", Long.class, 0L);
    }

    /** Charges a case, and returns its claimant's account. */
    ClientId add(long number, Matter matter) {
        int bytes = CASE_BYTES
                + matter.subject().length()
                + matter.request().size()
                + matter.reply().map(reply -> reply.size()).orElse(0);
        ClientId account = service.accountOf(matter.claimant());
        charges.put(number, new Charge(account, bytes));
        book(account, bytes);
        return account;
    }

    void remove(long number) {
        Charge charge = charges.remove(number).orElseThrow();
        book(charge.account, -charge.bytes);
    }

    private void book(ClientId account, int bytes) {
        totalBytes.set(totalBytes.get() + bytes);
        if (heldBytes.update(account, 0L, held -> held + bytes) == 0) {
            heldBytes.remove(account);
        }
    }

    boolean isExceeded(ClientId account) {
        long capacity = service.groupStorage().capacityBytes() / STORAGE_PARTS;
        long guaranteed = Math.max(GUARANTEED_BYTES, service.shareOf(account, capacity / 2));
        return heldBytes.getOrDefault(account, 0L) > Math.max(guaranteed, capacity - totalBytes.get());
    }

    /** The numbers of an account's cases, oldest first. */
    Stream<Long> casesOf(ClientId account) {
        return byAccount.withKey(account).keys();
    }
}
