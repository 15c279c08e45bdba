package com.example.wallets;

import com.example.wallets.Wallets.CheckRecoveryCode;
import com.example.wallets.Wallets.Open;
import jakarta.validation.Valid;
import jakarta.validation.constraints.NotNull;
import jakarta.validation.constraints.Pattern;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.admin.ClientRequests.PermitClient;
import org.kingcobra.bft.admin.ClientRequests.PermitOf;
import org.kingcobra.bft.admin.ClientRequests.ReplaceKey;
import org.kingcobra.bft.admin.Permit.KeyRecovery;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestHeader;
import org.springframework.web.bind.annotation.RestController;

/**
 * Sign-up and account recovery. The application's key is a registrar, which cannot mint or govern. Both calls are safe
 * to repeat.
 */
@RestController
class UsersController {
    record Credentials(
            @NotNull @Pattern(regexp = "[a-z0-9-]{1,64}") String name,
            @NotNull String recoveryCode) {}

    record User(String name, ClientId id) {}

    private final Client registrar;

    UsersController(Client registrar) {
        this.registrar = registrar;
    }

    @PostMapping("/users")
    User signUp(@RequestHeader("Authorization") String token, @Valid @RequestBody Credentials user) {
        Identity key = Secrets.keyOf(token);
        Digest recoveryHash = Secrets.hashOf(user.recoveryCode());
        String partyName =
                registrar.call(new PermitOf(registrar.id())).orElseThrow().party();
        PermitClient consent = PermitClient.signedBy(key, registrar.groupId(), partyName, KeyRecovery.BY_PARTY);
        // The group would refuse the consent of a key that has been replaced or revoked.
        ClientId id = registrar.call(new PermitOf(key.id())).isPresent() ? key.id() : registrar.call(consent);
        registrar.call(new Open(user.name(), id, recoveryHash));
        return new User(user.name(), id);
    }

    /** The group trusts its registrar, so only the check of the recovery code prevents an account takeover. */
    @PostMapping("/recoveries")
    User replaceLostKey(@RequestHeader("Authorization") String newToken, @Valid @RequestBody Credentials user) {
        Identity newKey = Secrets.keyOf(newToken);
        ClientId id = registrar.call(new CheckRecoveryCode(user.name(), Secrets.hashOf(user.recoveryCode())));
        registrar.call(ReplaceKey.signedBy(newKey, registrar.groupId(), id));
        return new User(user.name(), id);
    }
}
