/**
 * Administers a running group from Java: membership changes, key rotation and access control for clients.
 *
 * <p>{@link GroupAuthority} is the entry point. It acts for the group's <i>authority</i>, which is the set of keys that
 * may approve such changes. Its methods are thread-safe, and block until the change has taken effect. They throw if it
 * needs more approvals. The code runs in the operator's process, never inside a replica. See
 * {@code docs/internals/reconfiguration.md}.
 */
@NullMarked
package org.kingcobra.bft.admin;

import org.jspecify.annotations.NullMarked;
