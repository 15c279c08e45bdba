package com.example.wallets;

import com.google.protobuf.ByteString;
import org.kingcobra.bft.Identities;
import org.kingcobra.bft.model.Digest;
import org.kingcobra.bft.model.Identity;
import org.springframework.http.HttpStatus;
import org.springframework.web.server.ResponseStatusException;

/**
 * A user has two secrets of 32 random bytes, and the application stores neither. A password would be too easy to guess.
 */
final class Secrets {
    private Secrets() {}

    /** The bearer token is the seed of the user's key, so the group itself refuses a wrong or replaced token. */
    static Identity keyOf(String authorization) {
        return Identities.fromSeed(parse(authorization.replaceFirst("^Bearer ", "")));
    }

    /** The operators of all replicas can read commands, so only this hash goes to the group. */
    static Digest hashOf(String recoveryCode) {
        return Digest.of(parse(recoveryCode));
    }

    private static ByteString parse(String secret) {
        if (!secret.matches("[0-9a-f]{64}")) {
            throw new ResponseStatusException(HttpStatus.BAD_REQUEST, "expected a secret of 64 hexadecimal digits");
        }
        return ByteString.fromHex(secret);
    }
}
