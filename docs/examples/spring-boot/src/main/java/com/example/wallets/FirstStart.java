package com.example.wallets;

import com.example.wallets.Wallets.AppointPortal;
import com.example.wallets.Wallets.HasPortal;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.admin.ClientRequests.AssignRole;
import org.kingcobra.bft.admin.GroupAuthority;
import org.kingcobra.bft.admin.Permit.Role;
import org.kingcobra.bft.membership.ClientPolicy;
import org.kingcobra.bft.model.Identity;
import org.kingcobra.mac.LedgerCommands.MintAmount;
import org.kingcobra.spring.EmbeddedAuthority;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.stereotype.Component;

/**
 * Sets up a new embedded group. No other class uses a governing key. On a network, operators do this with
 * {@code kingcobra govern}, and the application has no such key. Each step is safe to repeat after a crash.
 */
@Component
@ConditionalOnProperty(name = "kingcobra.mode", havingValue = "embedded", matchIfMissing = true)
class FirstStart {
    FirstStart(Client portal, Identity portalKey, Viewer viewer, GroupAuthority party, EmbeddedAuthority authority) {
        if (party.call(new HasPortal())) {
            return;
        }
        if (party.configuration().parties().isEmpty()) {
            party.permit(portalKey);
            party.serve(ClientPolicy.LISTED);
        }
        party.call(new AssignRole(portal.id(), Role.RECOVERY_REGISTRAR));
        party.permit(viewer.key());
        party.call(new AssignRole(viewer.key().id(), Role.VIEWER));
        authority.govern("welcome-credits", new MintAmount(10_000_000, portal.id()));
        authority.govern("first-portal", new AppointPortal(portal.id()));
    }
}
