package org.kingcobra.cli.client;

import static com.google.common.base.Preconditions.checkArgument;

import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.kingcobra.bft.internal.text.SafeText;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.http.internal.JsonEncoder;
import org.kingcobra.market.MessageId;
import org.kingcobra.market.RequestId;

/**
 * Clients as people write them: by a name from the key folder, or as the 64 hexadecimal digits of a key.
 *
 * @param clientOf gives the id of a key's client
 */
record AddressBook(Map<String, ClientId> keys, UnaryOperator<ClientId> clientOf) {
    AddressBook(Map<String, ClientId> keys) {
        this(keys, UnaryOperator.identity());
    }

    ClientId key(String text) {
        return clientOf.apply(JsonEncoder.key(keys, text));
    }

    String name(ClientId key) {
        return keys.entrySet().stream()
                .filter(entry -> entry.getValue().equals(key))
                .map(Map.Entry::getKey)
                .filter(AddressBook::isName)
                .findFirst()
                .orElseGet(key::toHex);
    }

    static boolean isName(String text) {
        return text.matches("\\w[\\w.-]{0,62}");
    }

    /** Reads {@code BUYER/MESSAGE}. */
    RequestId request(String text) {
        int slash = text.indexOf('/');
        Optional<MessageId> message = MessageId.parse(text.substring(slash + 1));
        checkArgument(
                slash > 0 && message.isPresent(),
                "expected BUYER/MESSAGE as request printed it, got %s",
                SafeText.of(text));
        return new RequestId(key(text.substring(0, slash)), message.orElseThrow());
    }

    String name(RequestId request) {
        return name(request.buyer()) + "/" + request.message();
    }
}
