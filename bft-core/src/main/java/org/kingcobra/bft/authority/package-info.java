/** The commands with which the authority, the keys that administer a group, changes and queries it. */
@NullMarked
package org.kingcobra.bft.authority;

import org.jspecify.annotations.NullMarked;
