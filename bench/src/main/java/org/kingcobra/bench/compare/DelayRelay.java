package org.kingcobra.bench.compare;

import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.util.concurrent.TimeUnit;
import org.kingcobra.bench.peer.LoopbackPorts;

/** Relays TCP connections on loopback, and delays the bytes of both directions by a fixed time. It keeps their order. */
@SuppressWarnings("FutureReturnValueIgnored") // a failed write closes its channel, and then the other side
final class DelayRelay implements AutoCloseable {
    private final EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final int delayMillis;

    DelayRelay(int delayMillis) {
        this.delayMillis = delayMillis;
    }

    /** Listens on one port, and connects each arrival to the other. */
    void forward(int fromPort, int toPort) {
        new ServerBootstrap()
                .group(loop)
                .channel(NioServerSocketChannel.class)
                .childOption(ChannelOption.AUTO_READ, false)
                .childHandler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel near) {
                        connect(near, toPort);
                    }
                })
                .bind(LoopbackPorts.HOST, fromPort)
                .syncUninterruptibly();
    }

    private void connect(Channel near, int port) {
        ChannelFuture far = new Bootstrap()
                .group(loop)
                .channel(NioSocketChannel.class)
                .handler(new Forwarder(near))
                .connect(LoopbackPorts.HOST, port);
        near.pipeline().addLast(new Forwarder(far.channel()));
        far.addListener(connected -> {
            if (connected.isSuccess()) {
                near.config().setAutoRead(true);
            } else {
                near.close();
            }
        });
    }

    @Override
    public void close() {
        loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
    }

    private final class Forwarder extends ChannelInboundHandlerAdapter {
        private final Channel to;

        Forwarder(Channel to) {
            this.to = to;
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object bytes) {
            context.executor().schedule(() -> to.writeAndFlush(bytes), delayMillis, TimeUnit.MILLISECONDS);
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            context.executor().schedule(() -> to.close(), delayMillis, TimeUnit.MILLISECONDS);
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            context.close();
        }
    }
}
