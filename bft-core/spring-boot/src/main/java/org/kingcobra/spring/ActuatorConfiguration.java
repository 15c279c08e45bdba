package org.kingcobra.spring;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.binder.MeterBinder;
import org.kingcobra.bft.Client;
import org.kingcobra.bft.ReplicaServer;
import org.kingcobra.bft.metrics.FaultMeters;
import org.kingcobra.bft.metrics.ReplicaMeters;
import org.kingcobra.spring.KingCobraProperties.Mode;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;

/** Health and meters. The health API has other packages in Spring Boot 4, so each line has a class that only it loads. */
@Configuration(proxyBeanMethods = false)
final class ActuatorConfiguration {
    /** It runs only if health or meters ask for it. */
    @Bean
    @Lazy
    GroupProbe kingcobraProbe(Client client, KingCobraProperties properties) {
        GroupProbe probe = new GroupProbe(
                client, SetupException.millis(properties.client().probeInterval(), "kingcobra.client.probe-interval"));
        probe.start();
        return probe;
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(
            name = "org.springframework.boot.actuate.autoconfigure.health.ConditionalOnEnabledHealthIndicator")
    static final class Boot3Health {
        @Bean
        @ConditionalOnMissingBean(name = "kingcobraHealthIndicator")
        @org.springframework.boot.actuate.autoconfigure.health.ConditionalOnEnabledHealthIndicator("kingcobra")
        org.springframework.boot.actuate.health.HealthIndicator kingcobraHealthIndicator(
                GroupProbe probe, ObjectProvider<LocalReplicas> replicas) {
            return () -> health(HealthReport.ofGroup(probe, replicas));
        }

        @Bean
        @ConditionalOnMode(Mode.REPLICA)
        @ConditionalOnMissingBean(name = "kingcobraReplicaHealthIndicator")
        @org.springframework.boot.actuate.autoconfigure.health.ConditionalOnEnabledHealthIndicator("kingcobra-replica")
        org.springframework.boot.actuate.health.HealthIndicator kingcobraReplicaHealthIndicator(ReplicaServer replica) {
            return () -> health(HealthReport.ofReplica(replica.metrics()));
        }

        @Bean
        @ConditionalOnBean(SqlProjection.class)
        @ConditionalOnMissingBean(name = "kingcobraProjectionsHealthIndicator")
        @org.springframework.boot.actuate.autoconfigure.health.ConditionalOnEnabledHealthIndicator(
                "kingcobra-projections")
        org.springframework.boot.actuate.health.HealthIndicator kingcobraProjectionsHealthIndicator(
                Projections projections) {
            return () -> health(projections.health());
        }

        private static org.springframework.boot.actuate.health.Health health(HealthReport report) {
            return org.springframework.boot.actuate.health.Health.status(report.status())
                    .withDetails(report.details())
                    .build();
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(
            name = "org.springframework.boot.health.autoconfigure.contributor.ConditionalOnEnabledHealthIndicator")
    static final class Boot4Health {
        @Bean
        @ConditionalOnMissingBean(name = "kingcobraHealthIndicator")
        @org.springframework.boot.health.autoconfigure.contributor.ConditionalOnEnabledHealthIndicator("kingcobra")
        org.springframework.boot.health.contributor.HealthIndicator kingcobraHealthIndicator(
                GroupProbe probe, ObjectProvider<LocalReplicas> replicas) {
            return () -> health(HealthReport.ofGroup(probe, replicas));
        }

        @Bean
        @ConditionalOnMode(Mode.REPLICA)
        @ConditionalOnMissingBean(name = "kingcobraReplicaHealthIndicator")
        @org.springframework.boot.health.autoconfigure.contributor.ConditionalOnEnabledHealthIndicator(
                "kingcobra-replica")
        org.springframework.boot.health.contributor.HealthIndicator kingcobraReplicaHealthIndicator(
                ReplicaServer replica) {
            return () -> health(HealthReport.ofReplica(replica.metrics()));
        }

        @Bean
        @ConditionalOnBean(SqlProjection.class)
        @ConditionalOnMissingBean(name = "kingcobraProjectionsHealthIndicator")
        @org.springframework.boot.health.autoconfigure.contributor.ConditionalOnEnabledHealthIndicator(
                "kingcobra-projections")
        org.springframework.boot.health.contributor.HealthIndicator kingcobraProjectionsHealthIndicator(
                Projections projections) {
            return () -> health(projections.health());
        }

        private static org.springframework.boot.health.contributor.Health health(HealthReport report) {
            return org.springframework.boot.health.contributor.Health.status(report.status())
                    .withDetails(report.details())
                    .build();
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = "io.micrometer.core.instrument.binder.MeterBinder")
    static final class Meters {
        @Bean
        @Lazy
        MeterBinder kingcobraMeters(Client client, GroupProbe probe, ObjectProvider<LocalReplicas> replicas) {
            return registry -> {
                Gauge.builder("kingcobra.client.up", () -> probe.problem().isEmpty() ? 1 : 0)
                        .description("1 while the group answers this client")
                        .register(registry);
                Gauge.builder("kingcobra.client.overloaded", () -> client.isGroupOverloaded() ? 1 : 0)
                        .description("1 while the group answers BUSY, or the client sheds calls")
                        .register(registry);
                new FaultMeters(client).bindTo(registry);
                replicas.ifAvailable(
                        local -> local.metrics().forEach(replica -> new ReplicaMeters(replica).bindTo(registry)));
            };
        }

        @Bean
        @Lazy
        MeterBinder kingcobraProjectionMeters(Projections projections) {
            return registry -> {
                for (String name : projections.names()) {
                    Gauge.builder("kingcobra.projection.lag", () -> projections.lagEvents(name))
                            .description("The events of the service after the projection's stored position")
                            .baseUnit("events")
                            .tag("projection", name)
                            .register(registry);
                    Gauge.builder("kingcobra.projection.denied", () -> projections.isDenied(name) ? 1 : 0)
                            .description("1 while the projection's key can read none of the service's events")
                            .tag("projection", name)
                            .register(registry);
                }
            };
        }
    }
}
