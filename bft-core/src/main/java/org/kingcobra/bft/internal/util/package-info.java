/**
 * Small, independent utilities that the other packages share.
 *
 * <p>{@link BoundedProtoParser} parses untrusted Protocol Buffers with bounded memory, and {@link ByteStrings} avoids
 * copies on hot paths. {@link FolderLock} prevents concurrent use of a data folder. {@link JdkProvider} and
 * {@link CorrettoLoader} locate security providers.
 *
 * <p>These classes must not import any other KingCobra package. This package is internal and may change in any release.
 */
@NullMarked
package org.kingcobra.bft.internal.util;

import org.jspecify.annotations.NullMarked;
