package org.kingcobra.cli.monitor;

import com.google.common.collect.LinkedHashMultimap;
import com.google.common.collect.SetMultimap;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.system.DiskSpaceMetrics;
import io.micrometer.core.instrument.binder.system.FileDescriptorMetrics;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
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
import io.netty.handler.codec.http.QueryStringDecoder;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Locale;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.kingcobra.bft.ReplicaMetrics;
import org.kingcobra.bft.ReplicaMetrics.Health;
import org.kingcobra.bft.metrics.ReplicaMeters;
import org.kingcobra.cli.UsageException;

/**
 * Serves {@code /livez}, {@code /readyz} and {@code /metrics}. It changes nothing, and never waits for the replica.
 *
 * <p>A new connection is never refused: the oldest one of the address with the most is closed instead. So idle and slow
 * connections cannot silence a probe. A connection carries one request.
 */
public final class MonitorServer implements AutoCloseable {
    static final int CONNECTIONS_MAX = 16;
    private static final int CONNECTION_SECONDS_MAX = 30;
    private static final String TEXT = "text/plain; version=0.0.4; charset=utf-8";

    private final PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    private final EventLoopGroup loop = new MultiThreadIoEventLoopGroup(
            1, new DefaultThreadFactory("kingcobra-monitor", true), NioIoHandler.newFactory());

    /**
     * A scrape reads the disk, so probes must not wait for it. The oldest waiting scrape is the first to lose its
     * connection.
     */
    private final ExecutorService scrapes = new ThreadPoolExecutor(
            1,
            1,
            0,
            TimeUnit.SECONDS,
            new ArrayBlockingQueue<>(CONNECTIONS_MAX),
            new DefaultThreadFactory("kingcobra-scrape", true),
            new ThreadPoolExecutor.DiscardOldestPolicy());

    /** Oldest first. For the event loop only. */
    private final SetMultimap<InetAddress, Channel> connections = LinkedHashMultimap.create();

    private final Channel listener;
    private volatile Supplier<Health> health = () -> Health.STARTING;

    /** Answers at once, so that a replica is live while it loads its files. */
    public MonitorServer(InetSocketAddress address) throws UsageException {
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
            throw new UsageException("cannot listen on " + address + ": " + bound.cause());
        }
    }

    /** Reports on this replica from now on, and on its heap and the disk of its folder. */
    public void watch(ReplicaMetrics replica, Path data) {
        new ReplicaMeters(replica).bindTo(registry);
        new JvmMemoryMetrics().bindTo(registry);
        new FileDescriptorMetrics().bindTo(registry);
        new DiskSpaceMetrics(data.toFile()).bindTo(registry);
        health = replica::health;
    }

    int port() {
        return ((InetSocketAddress) listener.localAddress()).getPort();
    }

    private void accept(SocketChannel channel) {
        InetAddress from = channel.remoteAddress().getAddress();
        connections.put(from, channel);
        Future<?> deadline = loop.schedule(
                () -> {
                    var unused = channel.close();
                },
                CONNECTION_SECONDS_MAX,
                TimeUnit.SECONDS);
        var unused = channel.closeFuture().addListener(closed -> {
            connections.remove(from, channel);
            deadline.cancel(false);
        });
        channel.pipeline().addLast(new HttpServerCodec(), new OneRequest());
        if (connections.size() > CONNECTIONS_MAX) {
            var unusedClose = Collections.max(connections.asMap().values(), Comparator.comparingInt(Collection::size))
                    .iterator()
                    .next()
                    .close();
        }
    }

    private void answer(Channel channel, String path) {
        Health now = health.get();
        String state = now.name().toLowerCase(Locale.ROOT) + "\n";
        switch (path) {
            case "/livez" -> send(channel, status(now.isLive()), state);
            case "/readyz" -> send(channel, status(now == Health.READY), state);
            case "/metrics" -> scrapes.execute(() -> send(channel, HttpResponseStatus.OK, registry.scrape()));
            default -> send(channel, HttpResponseStatus.NOT_FOUND, "not found: use /livez, /readyz or /metrics\n");
        }
    }

    private static HttpResponseStatus status(boolean isGood) {
        return isGood ? HttpResponseStatus.OK : HttpResponseStatus.SERVICE_UNAVAILABLE;
    }

    /** The codec leaves out the body of an answer to HEAD. */
    private static void send(Channel channel, HttpResponseStatus status, String text) {
        FullHttpResponse response = new DefaultFullHttpResponse(
                HttpVersion.HTTP_1_1, status, Unpooled.wrappedBuffer(text.getBytes(StandardCharsets.UTF_8)));
        response.headers().set(HttpHeaderNames.CONTENT_TYPE, TEXT);
        HttpUtil.setContentLength(response, response.content().readableBytes());
        HttpUtil.setKeepAlive(response, false);
        var unused = channel.writeAndFlush(response).addListener(ChannelFutureListener.CLOSE);
    }

    @Override
    public void close() {
        loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
        scrapes.shutdownNow();
        registry.close();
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
                    answer(context.channel(), new QueryStringDecoder(request.uri()).rawPath());
                } else {
                    send(context.channel(), HttpResponseStatus.BAD_REQUEST, "malformed HTTP request\n");
                }
            }
        }

        /** A probe that disconnects early is not worth a log line. */
        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable failure) {
            var unused = context.close();
        }
    }
}
