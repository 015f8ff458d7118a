/**
 * The files with which the owner of an open router approves the commands and files of a trigger.
 * Client commands write them, and routers read them.
 */
@NullMarked
package dev.stator.rpc.approval;

import org.jspecify.annotations.NullMarked;
