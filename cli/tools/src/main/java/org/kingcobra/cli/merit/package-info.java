/**
 * The {@code merit} command, which ranks members by the ratings that they give each other, and explains an individual
 * score.
 *
 * <p>Start reading at {@link MeritCommand}. {@code RatingsTable} reads the ratings from a table, and
 * {@link org.kingcobra.advice.Merit} implements the algorithm. This package is not a library API.
 */
@NullMarked
package org.kingcobra.cli.merit;

import org.jspecify.annotations.NullMarked;
