package org.kingcobra.bft.internal.signer;

import com.google.common.primitives.Ints;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.kingcobra.bft.crypto.Ed25519;
import org.kingcobra.bft.internal.text.ByteOrderMark;
import org.kingcobra.bft.model.ClientId;
import org.kingcobra.bft.model.Identity;

/**
 * An Ed25519 key that stays in an SSH agent, or in the device behind it. An agent signs any bytes with plain Ed25519.
 * Source: "SSH Agent Protocol" (draft-ietf-sshm-ssh-agent), and RFC 8709.
 */
public record AgentIdentity(ClientId id, Path socket) implements Identity {
    private static final String TYPE = "ssh-ed25519";
    private static final ByteString TYPE_FIELD = sized(ByteString.copyFromUtf8(TYPE));
    private static final byte SIGN_REQUEST = 13;
    private static final int SIGNATURE_BYTES = 64;
    private static final int RESPONSE_BYTES_MAX = 1 << 10;

    /** A person may have to confirm the signature. */
    private static final int TIMEOUT_SECONDS = 60;

    /**
     * The key of a file as {@code ssh-keygen} writes it. It signs once, so that a key which the agent lacks is noticed at once.
     *
     * @throws IOException if the file holds no Ed25519 public key, or the agent does not sign with it
     */
    public static Identity open(Path publicKey, Path socket) throws IOException {
        Matcher line = Pattern.compile(TYPE + " ([A-Za-z0-9+/]{68})(\\s|$)")
                .matcher(ByteOrderMark.strip(Files.readString(publicKey)));
        if (!line.lookingAt()) {
            throw new IOException(
                    publicKey + " holds no key of the type " + TYPE + ": create one with 'ssh-keygen -t ed25519'");
        }
        ByteString blob = ByteString.copyFrom(Base64.getDecoder().decode(line.group(1)));
        AgentIdentity key = new AgentIdentity(new ClientId(blob.substring(blob.size() - ClientId.BYTES)), socket);
        var _ = key.request(ByteString.copyFromUtf8("kingcobra checks its signer"));
        return key;
    }

    @Override
    public ByteString sign(ByteString message) {
        try {
            return request(message);
        } catch (IOException e) {
            throw new UncheckedIOException(e.getMessage(), e);
        }
    }

    /** Each request has its own connection, so the agent may restart in between. */
    private ByteString request(ByteString message) throws IOException {
        ByteString response;
        try {
            response = exchange(sized(ByteString.copyFrom(new byte[] {SIGN_REQUEST})
                    .concat(sized(TYPE_FIELD.concat(sized(id.key()))))
                    .concat(sized(message))
                    .concat(ByteString.copyFrom(new byte[Integer.BYTES]))));
        } catch (IOException e) {
            throw new IOException(
                    "the SSH agent at " + socket + " does not answer: start it, and set SSH_AUTH_SOCK", e);
        }
        ByteString signature = response.substring(Math.max(0, response.size() - SIGNATURE_BYTES));
        if (!Ed25519.fastest().verify(id, message, signature)) {
            throw new IOException(
                    "the SSH agent does not sign with key " + id.abbreviated() + ": add or unlock it with 'ssh-add'");
        }
        return signature;
    }

    private ByteString exchange(ByteString request) throws IOException {
        try (SocketChannel agent = SocketChannel.open(UnixDomainSocketAddress.of(socket));
                Selector selector = Selector.open()) {
            agent.write(request.asReadOnlyByteBuffer());
            agent.configureBlocking(false).register(selector, SelectionKey.OP_READ);
            ByteBuffer response = ByteBuffer.allocate(RESPONSE_BYTES_MAX);
            while (response.position() - Integer.BYTES < response.getInt(0)) {
                selector.select(ready -> {}, TimeUnit.SECONDS.toMillis(TIMEOUT_SECONDS));
                if (agent.read(response) <= 0) {
                    throw new IOException("the response is incomplete");
                }
            }
            return ByteString.copyFrom(response.flip());
        }
    }

    private static ByteString sized(ByteString bytes) {
        return ByteString.copyFrom(Ints.toByteArray(bytes.size())).concat(bytes);
    }
}
