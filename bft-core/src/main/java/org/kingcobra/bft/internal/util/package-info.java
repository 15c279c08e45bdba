/**
 * Small, independent utilities that all layers share.
 *
 * <p>{@link FolderLock} prevents concurrent use of a data folder, and {@link CorrettoLoader} locates a security provider.
 * {@link OwnerOnly} keeps other users of the machine out of new files.
 * {@link CodecCompiler} decides when a replica compiles the codec of a busy type.
 *
 * <p>These classes must not import any other KingCobra package. This package is internal and may change in any release.
 */
@NullMarked
package org.kingcobra.bft.internal.util;

import org.jspecify.annotations.NullMarked;
