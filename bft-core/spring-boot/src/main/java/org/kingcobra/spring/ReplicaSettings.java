package org.kingcobra.spring;

import java.time.Duration;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.kingcobra.bft.GroupOptions.EngineSettings;
import org.kingcobra.bft.Mount;
import org.kingcobra.bft.idempotency.IdempotencyService;
import org.kingcobra.bft.service.Services;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.util.ClassUtils;

/** The settings and the services that an embedded group and a replica have in common. */
final class ReplicaSettings {
    static final String DECLARE_A_SERVICE =
            "Declare each service as: @Bean static Mount inventory() { return Services.mount(Inventory::new); }";

    private ReplicaSettings() {}

    static EngineSettings engine(KingCobraProperties.EngineProperties engine) {
        int timeout = SetupException.millis(engine.leaderTimeout(), "kingcobra.engine.leader-timeout");
        int term = SetupException.millis(engine.leaderTerm(), "kingcobra.engine.leader-term");
        LocalDate date = Optional.ofNullable(engine.confirmDate()).orElse(LocalDate.EPOCH);
        return SetupException.checked(
                "the properties under kingcobra.engine",
                () -> EngineSettings.DEFAULT
                        .withLeaderTimeout(Duration.ofMillis(timeout))
                        .withLeaderTerm(Duration.ofMillis(term))
                        .withConfirmedTime(date.atStartOfDay(ZoneOffset.UTC).toInstant()));
    }

    /** The application's services in the order of their tags, with request ids unless it mounts those itself. */
    static Mount[] mounts(ObjectProvider<Mount> beans, Supplier<Mount> requestIds) {
        if (ClassUtils.isPresent("ch.qos.logback.classic.LoggerContext", ReplicaSettings.class.getClassLoader())) {
            HandlerLogFilter.install(); // before any replica replays its log
        }
        List<Mount> mounts = new ArrayList<>(beans.stream().toList());
        if (mounts.isEmpty()) {
            throw new SetupException(
                    "The application runs replicas, but it has no service.",
                    "Set kingcobra.mode to client if it only calls a group. " + DECLARE_A_SERVICE);
        }
        try {
            Services.checkDeterminism(mounts);
        } catch (IllegalArgumentException e) {
            throw new SetupException("KingCobra cannot start: " + e.getMessage() + ".", "Correct the service.", e);
        }
        if (mounts.stream().noneMatch(mount -> mount.name().equals(IdempotencyService.NAME))) {
            mounts.add(requestIds.get());
        }
        mounts.sort(Comparator.comparingInt(Mount::tag));
        return mounts.toArray(Mount[]::new);
    }
}
