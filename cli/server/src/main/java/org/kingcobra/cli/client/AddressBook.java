package org.kingcobra.cli.client;

import static com.google.common.base.Preconditions.checkArgument;

import java.util.Map;
import java.util.Optional;
import org.kingcobra.bft.internal.text.SafeText;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.http.internal.JsonEncoder;
import org.kingcobra.market.MessageId;
import org.kingcobra.market.RequestId;

/** Keys as people write them: by a name from the group's configuration, or as 64 hexadecimal digits. */
record AddressBook(Map<String, ClientId> keys) {
    ClientId key(String text) {
        return JsonEncoder.key(keys, text);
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
