package dev.stator.router.security.policy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

/** The canonical form of resource-based policies. Documents use ' for the double quote. */
class CanonicalPolicyTest {
  private static final String GIVEN =
      """
      {'Statement': {
        'Condition': {'Bool': {'aws:SecureTransport': [true]}, 'StringEquals': {'aws:username': ['\\u00e9\\n']}},
        'Resource': ['*'], 'NotAction': ['dynamodb:Scan', 'dynamodb:getitem', 'dynamodb:Scan'],
        'Principal': {'AWS': ['111122223333', 'arn:aws:iam::111122223333:root']},
        'Effect': 'Deny', 'Sid': 'a b'}, 'Id': 'x'}
      """
          .replace('\'', '"');
  private static final String CANONICAL =
      """
      {'Version':'2008-10-17','Id':'x','Statement':[{'Sid':'a b','Effect':'Deny',\
      'Principal':{'AWS':'arn:aws:iam::111122223333:root'},\
      'NotAction':['dynamodb:Scan','dynamodb:getitem','dynamodb:Scan'],'Resource':'*',\
      'Condition':{'Bool':{'aws:SecureTransport':true},'StringEquals':{'aws:username':'é\\n'}}}]}\
      """
          .replace('\'', '"');

  @Test
  void theCanonicalFormIsStable() {
    assertEquals(CANONICAL, CanonicalPolicy.of(GIVEN));
    assertEquals(CANONICAL, CanonicalPolicy.of(CANONICAL));
  }

  @Test
  void anEscapedSurrogateDoesNotBecomeAWildcardWhenItIsStored() {
    var given = CANONICAL.replace("é", "\\udc00\\\\\\ud800😀\\ud800");
    byte[] stored = CanonicalPolicy.of(given).getBytes(StandardCharsets.UTF_8);
    assertEquals(given, new String(stored, StandardCharsets.UTF_8));
  }

  @Test
  void onlyTheFormMayDifferBetweenEquivalentPolicies() {
    assertTrue(CanonicalPolicy.areEquivalent(CANONICAL, GIVEN));
    assertFalse(CanonicalPolicy.areEquivalent(CANONICAL, GIVEN.replace("true", "false")));
    assertFalse(CanonicalPolicy.areEquivalent(CANONICAL.replace("2008", "2012"), GIVEN));
    assertFalse(CanonicalPolicy.areEquivalent(CANONICAL, "unreadable"));
  }
}
