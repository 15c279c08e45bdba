package org.kingcobra.fusion.service;

import static com.google.common.base.Preconditions.checkArgument;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.kingcobra.bft.math.Rational;
import org.kingcobra.fusion.BrooksIyengar;
import org.kingcobra.fusion.Estimator;
import org.kingcobra.fusion.FusionParameters;
import org.kingcobra.fusion.SensorReport;

/**
 * The results of receivers that each fuse their own copy of a round, without a total order. A two-faced sensor sends
 * each of them another reading, so they disagree. {@link FusionService} prevents this.
 */
final class ReceiverViews {
    private final FusionParameters parameters;
    private final Estimator estimator;
    private final List<List<SensorReport>> views = new ArrayList<>();

    ReceiverViews(FusionParameters parameters, Estimator estimator) {
        this.parameters = parameters;
        this.estimator = estimator;
    }

    /** Adds a receiver, with the report that it got from each sensor. */
    ReceiverViews add(List<SensorReport> told) {
        checkArgument(
                told.size() == parameters.sensors(),
                "expected a report of each of %s sensors, got %s",
                parameters.sensors(),
                told.size());
        views.add(List.copyOf(told));
        return this;
    }

    /** Each receiver's estimate, exactly; receivers whose round does not fuse have none. */
    List<Rational> estimates() {
        return views.stream()
                .flatMap(view -> BrooksIyengar.exactEstimate(parameters, view, estimator).stream())
                .toList();
    }

    /** The distance between the lowest and the highest estimate. */
    Rational disagreement() {
        List<Rational> estimates = estimates();
        checkArgument(!estimates.isEmpty(), "expected a receiver whose round fuses");
        return Collections.max(estimates).minus(Collections.min(estimates));
    }
}
