/**
 * The {@code kingcobra demo} command, which shows how a group detects misbehaving participants.
 *
 * <p>Start reading at {@link DemoCommand}, which parses the options, runs a {@link org.kingcobra.demo.Cloud}, and
 * prints its report as text, JSON or HTML. The scenario itself is in {@link org.kingcobra.demo}. This package is not a
 * library API.
 */
@NullMarked
package org.kingcobra.cli.demo;

import org.jspecify.annotations.NullMarked;
