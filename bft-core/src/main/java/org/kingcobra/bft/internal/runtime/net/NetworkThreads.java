package org.kingcobra.bft.internal.runtime.net;

import com.google.common.util.concurrent.Uninterruptibles;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;

/** The threads of one or more {@link Transport}s. Tasks that may block run outside the event loop. */
public final class NetworkThreads implements AutoCloseable {
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);

    /** Looks up a host name. It may block. */
    @FunctionalInterface
    interface Resolver {
        InetAddress[] resolve(String host) throws UnknownHostException;
    }

    final EventLoop loop = newLoop();
    final ExecutorService handshakes = Executors.newSingleThreadExecutor(named("handshake"));

    /** For host names and certificate files. A link has one lookup at a time, which bounds the threads. */
    final ExecutorService lookups = Executors.newCachedThreadPool(named("lookup"));

    final Resolver resolver;

    final FrameMemory memory;

    /** @param heldBytesMax memory for the unsent and partly received frames of all its transports together */
    public NetworkThreads(long heldBytesMax) {
        this(heldBytesMax, InetAddress::getAllByName);
    }

    NetworkThreads(long heldBytesMax, Resolver resolver) {
        this.memory = new FrameMemory(heldBytesMax, this::execute);
        this.resolver = resolver;
    }

    /** Netty 4.1 binds an event loop to one thread permanently. A replica then hands its frames to that thread. */
    @SuppressWarnings("deprecation") // The successor of NioEventLoopGroup does not exist in Netty 4.1.
    private static EventLoop newLoop() {
        try {
            Class.forName("io.netty.channel.SingleThreadIoEventLoop", false, EventLoop.class.getClassLoader());
            return SharedEventLoop.create(named("network"));
        } catch (ClassNotFoundException e) {
            EventLoopGroup group = new io.netty.channel.nio.NioEventLoopGroup(1, named("network"));
            return group.next(); // Through the interface, whose return type is the same in both versions.
        }
    }

    /** Lets a replica's thread run the event loop. */
    public NetworkDriver driver() {
        return loop instanceof NetworkDriver shared ? shared : NetworkDriver.NONE;
    }

    private static ThreadFactory named(String role) {
        return new DefaultThreadFactory("kingcobra-" + role, true);
    }

    /** Runs a task on the event loop. After the end, the task is dropped. */
    void execute(Runnable task) {
        try {
            loop.execute(task);
        } catch (RejectedExecutionException e) {
            // All connections are closed by then.
        }
    }

    /** Waits until the handshake thread and the event loop have run the tasks that they have now. Neither may call it. */
    public void awaitTasks() throws InterruptedException {
        CountDownLatch done = new CountDownLatch(1);
        handshakes.execute(() -> execute(done::countDown));
        done.await();
    }

    @Override
    public void close() {
        loop.shutdownGracefully(0, CLOSE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .awaitUninterruptibly(CLOSE_TIMEOUT.toMillis());
        for (ExecutorService threads : List.of(handshakes, lookups)) {
            threads.shutdownNow();
            var _ = Uninterruptibles.awaitTerminationUninterruptibly(threads, CLOSE_TIMEOUT);
        }
    }
}
