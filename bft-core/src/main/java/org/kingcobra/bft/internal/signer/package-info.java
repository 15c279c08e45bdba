/**
 * Signs with private keys that never enter the JVM.
 *
 * <p>{@link AgentIdentity} delegates Ed25519 signing to an SSH agent, which may in turn use a hardware device.
 * Applications use such keys through {@link org.kingcobra.bft.KeyFolder}. This package is internal and may change in
 * any release.
 */
@NullMarked
package org.kingcobra.bft.internal.signer;

import org.jspecify.annotations.NullMarked;
