package dev.stator.admin.doctor;

import static dev.stator.runtime.health.Finding.Check.SETTINGS;

import dev.stator.model.settings.TableScope;
import dev.stator.rpc.health.Survey;
import dev.stator.runtime.health.Finding;
import dev.stator.runtime.health.FindingLimits;
import dev.stator.runtime.security.ProcessRole;
import dev.stator.runtime.text.Figures;
import java.util.ArrayList;
import java.util.List;

/** Checks that some router serves each table. Each server reports its own differences. */
final class SettingsRules {
  private SettingsRules() {}

  static List<Finding> check(Survey survey) {
    var routers = survey.servers(ProcessRole.ROUTER);
    // Namespaces give the router of local mode many accounts.
    if (routers.isEmpty() || ZoneRules.isLocalMode(survey)) {
      return List.of();
    }
    var hidden = TableScope.countTables(survey.snapshot().image());
    for (var router : routers) {
      var facts = router.facts();
      if (facts == null || facts.scope() == null) {
        return List.of(); // This router may serve any of the tables.
      }
      hidden.remove(facts.scope());
    }
    var findings = new ArrayList<Finding>();
    hidden.forEach((scope, count) ->
        findings.add(
            SETTINGS.failure(
                List.of(),
                "No router serves the %s stored under %s."
                    .formatted(Figures.count(count, "table"), scope.flags()),
                "Start a router with these flags. The data is intact.")));
    return SETTINGS.orOk(
        FindingLimits.apply(findings),
        "Every table has a router, and no server reports a different setting.");
  }
}
