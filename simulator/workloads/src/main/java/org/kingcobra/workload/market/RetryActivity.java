package org.kingcobra.workload.market;

import org.kingcobra.bft.Client;
import org.kingcobra.bft.idempotency.RequestIds;
import org.kingcobra.mac.Money;
import org.kingcobra.sim.random.RandomStream;
import org.kingcobra.workload.market.Participant.Role;

/** Pays a few bills under their request ids, and repeats each at any later time, as a program does that has lost the answer. */
final class RetryActivity extends Activity {
    private static final int BILLS = 3;

    private final PaymentActivity minting;

    RetryActivity(Role role, Client client, RandomStream random) {
        super(role, client, random);
        minting = new PaymentActivity(role, client, random);
    }

    @Override
    void go() {
        minting.mintOnce();
        Money.Pay bill = new Money.Pay(role.all().get(0), PaymentActivity.VALUE).in(role.asset());
        role.expect(RequestIds.submit(client, "bill-" + random.below(BILLS), bill));
    }
}
