/**
 * Describes which replicas belong to a group and who may change that.
 *
 * <p>Start with {@link Configuration}, which lists the replicas' keys and addresses. Its {@link Authority} is the set
 * of keys that approve changes, and a {@link ClientPolicy} controls which clients are served.
 *
 * <p>A quorum of each configuration signs the next one, which forms a {@link ConfigurationChain}. A client that knows
 * the initial configuration can therefore verify the current one, even if it comes from an untrusted source.
 *
 * <p>Configurations and chains are immutable. To change a running group, use
 * {@code GroupAuthority}. See {@code docs/internals/reconfiguration.md}.
 */
@NullMarked
package org.kingcobra.bft.membership;

import org.jspecify.annotations.NullMarked;
