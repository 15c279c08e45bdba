/**
 * Helpers for text that comes from untrusted sources, or that must be identical on all replicas.
 *
 * <p>{@link SafeText} truncates and escapes untrusted text before it is printed. {@link CoreReason} contains the
 * wording of the library's refusals. {@link TextType} and {@link Currencies} define the accepted text forms of values
 * such as times and currencies.
 *
 * <p>Those text forms are part of the signed format, so changing them changes the results that replicas sign. This
 * package is internal and may change in any release.
 */
@NullMarked
package org.kingcobra.bft.internal.text;

import org.jspecify.annotations.NullMarked;
