/**
 * The doors of {@code kingcobra bench --only features} that need Spring Boot or a message broker.
 *
 * <p>The benchmark loads each by its name, and passes a {@link org.kingcobra.bench.features.Site} to its constructor.
 */
@NullMarked
package org.kingcobra.doors;

import org.jspecify.annotations.NullMarked;
