package dev.stator.deploy.init.definition;

import java.util.List;
import java.util.Map;

/**
 * Where the tables are created.
 *
 * @param regions the regions of the process; the first gets every table
 * @param parameters the user's values for the references of templates
 * @param environment the environment variables that a serverless.yml can refer to
 * @param choseRegion whether the user has set the regions, which then override a project's
 */
public record Deployment(
    String account,
    List<String> regions,
    Map<String, String> parameters,
    Map<String, String> environment,
    boolean choseRegion) {
  public Deployment(String account, List<String> regions, Map<String, String> parameters) {
    this(account, regions, parameters, System.getenv(), /* choseRegion= */ false);
  }

  public String region() {
    return regions.getFirst();
  }
}
