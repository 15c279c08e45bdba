/**
 * Infrastructure that makes all {@code kingcobra} commands parse options, print results and report errors consistently.
 *
 * <p>Start reading at {@link CommandRunner}, which runs a picocli command and converts a failure into a one-line
 * message and an {@link ExitCode}. Commands throw {@link UsageException} for invalid input, and print JSON through
 * {@link JsonOutput}, which escapes untrusted text. {@link ServiceOptions} loads a user's services, and
 * {@link StandardServices} lists those that a replica runs by default.
 *
 * <p>The commands themselves are in the subpackages. This package is not a library API.
 */
@NullMarked
package org.kingcobra.cli;

import org.jspecify.annotations.NullMarked;
