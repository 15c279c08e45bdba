/**
 * The values of the ordering protocol and their codecs: messages, votes, certificates, batches, memberships, evidence and
 * log records. All of them are immutable. This package imports no other internal package but {@code wire}.
 */
@NullMarked
package org.kingcobra.bft.internal.message;

import org.jspecify.annotations.NullMarked;
