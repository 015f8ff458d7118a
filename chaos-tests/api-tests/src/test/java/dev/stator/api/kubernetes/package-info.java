/** The Helm chart: its templates, and its releases on real kubelets. Start with ChartTrialTest. */
@NullMarked
package dev.stator.api.kubernetes;

import org.jspecify.annotations.NullMarked;
