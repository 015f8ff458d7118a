/**
 * The settings that the servers of a cluster must agree on.
 *
 * <p>The cluster map records them: the control plane's leader writes {@link LeaderRecord}, and the
 * routers write {@link RouterRecord}. A role takes the settings that it was not given from {@link
 * SettingsInheritance}, which keeps a copy in the data directory. {@link SettingsWatch} updates the
 * copy and reports {@link SettingDifferences}.
 */
@NullMarked
package dev.stator.deploy.role.inherit;

import org.jspecify.annotations.NullMarked;
