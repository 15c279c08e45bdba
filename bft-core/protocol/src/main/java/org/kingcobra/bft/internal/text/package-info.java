/**
 * Helpers for text that comes from untrusted sources, or that explains a refusal.
 *
 * <p>{@link SafeText} truncates and escapes untrusted text before it is printed. {@link CoreReason} contains the
 * wording of the library's refusals.
 *
 * <p>This package is internal and may change in any release.
 */
@NullMarked
package org.kingcobra.bft.internal.text;

import org.jspecify.annotations.NullMarked;
