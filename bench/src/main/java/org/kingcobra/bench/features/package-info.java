/**
 * Times whole jobs, such as a payroll or an audit, through each door that a user has.
 *
 * <p>Start with {@link Job}, the table of loads. A job is written once, with typed records, and a {@link Door} carries
 * these to the group. {@link FeatureJvmMain} runs the rows in a JVM of their own, against one {@link Site} for each door.
 */
@NullMarked
package org.kingcobra.bench.features;

import org.jspecify.annotations.NullMarked;
