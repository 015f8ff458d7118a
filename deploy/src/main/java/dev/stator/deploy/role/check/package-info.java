/** Checks of addresses, keys and data directories before a role starts, and their failures. */
@NullMarked
package dev.stator.deploy.role.check;

import org.jspecify.annotations.NullMarked;
