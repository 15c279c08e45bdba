package com.example;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.services.HealthStatusManager;
import org.junit.jupiter.api.Test;
import org.kingcobra.sim.junit.Sim;
import org.kingcobra.sim.junit.SimTest;

class GrpcTest {
    @Test
    void aServerAnswersACallWhileAGroupRuns() throws Exception {
        assertEquals("Alice was here\nand again\n", Guestbook.signTwice(GrpcTest::call));
    }

    /** Only version 4 has this class. */
    @Test
    void theseTestsRunOnProtocolBuffers3() {
        assertThrows(ClassNotFoundException.class, () -> Class.forName("com.google.protobuf.RuntimeVersion"));
    }

    /** Reaches more of the library's classes than a group alone. */
    @SimTest(schedules = 20)
    void simulationsRunWithTheseVersions(Sim sim) {
        sim.stateMachine(Guestbook::new, (client, number, random) -> ByteString.copyFromUtf8("visitor " + client));
    }

    private static void call() throws Exception {
        HealthStatusManager health = new HealthStatusManager();
        Server server = NettyServerBuilder.forPort(0)
                .addService(health.getHealthService())
                .build()
                .start();
        ManagedChannel channel = NettyChannelBuilder.forAddress("localhost", server.getPort())
                .usePlaintext()
                .build();
        try {
            assertEquals(
                    ServingStatus.SERVING,
                    HealthGrpc.newBlockingStub(channel)
                            .check(HealthCheckRequest.getDefaultInstance())
                            .getStatus());
        } finally {
            channel.shutdownNow();
            server.shutdownNow();
        }
    }
}
