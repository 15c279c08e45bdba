/**
 * The {@code merit} command, which ranks members by the ratings that they give each other, and explains an individual
 * score.
 *
 * <p>Start reading at {@link MeritCommand}. {@code RatingsTable} reads the members' ratings of each other from a table,
 * and {@link org.kingcobra.advice.Merit} computes reputation scores from them. This package is not a library API.
 */
@NullMarked
package org.kingcobra.cli.merit;

import org.jspecify.annotations.NullMarked;
