package org.kingcobra.cli.monitor;

import com.google.common.collect.LinkedHashMultimap;
import com.google.common.collect.SetMultimap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import org.kingcobra.cli.UsageException;

/**
 * A port for an operator's read-only requests. A connection carries one request.
 *
 * <p>A new connection is never refused: the oldest one of the address with the most is closed instead. So idle and slow
 * connections cannot silence a probe.
 */
public final class HttpPort implements AutoCloseable {
    /** The connections that are kept for each worker. */
    static final int CONNECTIONS_MAX = 16;

    private static final int CONNECTION_SECONDS_MAX = 30;
    private static final System.Logger LOG = System.getLogger(HttpPort.class.getName());

    private final EventLoopGroup loop = new MultiThreadIoEventLoopGroup(
            1, new DefaultThreadFactory("kingcobra-port", true), NioIoHandler.newFactory());

    /** The oldest waiting request is the first to lose its connection. */
    private final ExecutorService workers;

    /** Oldest first. For the event loop only. */
    private final SetMultimap<InetAddress, Channel> connections = LinkedHashMultimap.create();

    private final int connectionsMax;
    private final Function<HttpRequest, FullHttpResponse> responder;
    private final Predicate<HttpRequest> isQuick;
    private final Channel listener;

    /**
     * Listens at once. The port 0 takes a free one.
     *
     * @param responder answers a request; it runs on a worker, and may wait, unless the request is quick
     * @param isQuick whether the answer takes no time, so that it need not wait for a worker
     * @throws UsageException if the address is taken
     */
    public HttpPort(
            InetSocketAddress address,
            int workerCount,
            Function<HttpRequest, FullHttpResponse> responder,
            Predicate<HttpRequest> isQuick) {
        this.responder = responder;
        this.isQuick = isQuick;
        connectionsMax = workerCount * CONNECTIONS_MAX;
        workers = new ThreadPoolExecutor(
                workerCount,
                workerCount,
                0,
                TimeUnit.SECONDS,
                new ArrayBlockingQueue<>(connectionsMax),
                new DefaultThreadFactory("kingcobra-port-worker", true),
                new ThreadPoolExecutor.DiscardOldestPolicy());
        ChannelFuture bound = new ServerBootstrap()
                .group(loop)
                .channel(NioServerSocketChannel.class)
                .childHandler(new ChannelInitializer<SocketChannel>() {
                    @Override
                    protected void initChannel(SocketChannel channel) {
                        accept(channel);
                    }
                })
                .bind(address)
                .awaitUninterruptibly();
        listener = bound.channel();
        if (!bound.isSuccess()) {
            close();
            throw new UsageException("cannot listen on " + address + ": " + bound.cause() + "; choose another port");
        }
    }

    public int port() {
        return ((InetSocketAddress) listener.localAddress()).getPort();
    }

    private void accept(SocketChannel channel) {
        InetAddress from = channel.remoteAddress().getAddress();
        connections.put(from, channel);
        Future<?> deadline = loop.schedule(
                () -> {
                    var _ = channel.close();
                },
                CONNECTION_SECONDS_MAX,
                TimeUnit.SECONDS);
        var _ = channel.closeFuture().addListener(closed -> {
            connections.remove(from, channel);
            deadline.cancel(false);
        });
        channel.pipeline().addLast(new HttpServerCodec(), new OneRequest());
        if (connections.size() > connectionsMax) {
            var unusedClose = Collections.max(connections.asMap().values(), Comparator.comparingInt(Collection::size))
                    .iterator()
                    .next()
                    .close();
        }
    }

    /** A response of plain text. */
    public static FullHttpResponse text(HttpResponseStatus status, String text) {
        return response(status, "text/plain; version=0.0.4; charset=utf-8", text.getBytes(StandardCharsets.UTF_8));
    }

    /** A response with this media type. The codec leaves out the body of an answer to HEAD. */
    public static FullHttpResponse response(HttpResponseStatus status, String type, byte[] body) {
        FullHttpResponse response =
                new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, status, Unpooled.wrappedBuffer(body));
        response.headers().set(HttpHeaderNames.CONTENT_TYPE, type);
        HttpUtil.setContentLength(response, body.length);
        HttpUtil.setKeepAlive(response, false);
        return response;
    }

    private void answer(Channel channel, HttpRequest request) {
        Executor executor = isQuick.test(request) ? Runnable::run : workers;
        var _ = CompletableFuture.supplyAsync(() -> responder.apply(request), executor)
                .exceptionally(failure -> {
                    LOG.log(System.Logger.Level.ERROR, "cannot answer a request over HTTP", failure);
                    return text(HttpResponseStatus.INTERNAL_SERVER_ERROR, "internal error: see the log\n");
                })
                .thenAccept(response -> send(channel, response));
    }

    private static void send(Channel channel, FullHttpResponse response) {
        var _ = channel.writeAndFlush(response).addListener(ChannelFutureListener.CLOSE);
    }

    @Override
    public void close() {
        loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
        workers.shutdownNow();
    }

    /** Answers the first request of a connection, and reads nothing after it. */
    private final class OneRequest extends SimpleChannelInboundHandler<Object> {
        private boolean isAnswered;

        @Override
        protected void channelRead0(ChannelHandlerContext context, Object message) {
            if (message instanceof HttpRequest request && !isAnswered) {
                isAnswered = true;
                context.channel().config().setAutoRead(false);
                if (request.decoderResult().isSuccess()) {
                    answer(context.channel(), request);
                } else {
                    send(context.channel(), text(HttpResponseStatus.BAD_REQUEST, "malformed HTTP request\n"));
                }
            }
        }

        /** A probe that disconnects early is not worth a log line. */
        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable failure) {
            var _ = context.close();
        }
    }
}
