/**
 * Blocking calls for a group's operator. Nothing here runs inside a replica.
 */
@NullMarked
package org.kingcobra.bft.admin;

import org.jspecify.annotations.NullMarked;
