# Fails, because the SDK retries a charge that has been applied. It passes with charge_orders_corrected.py.
# Needs Python with boto3.
name: Double charge
cluster:
  single-node: true
  strict: true
  init: payments
load:
  command: python3 charge_orders.py
timeline:
  - {at: 0s, fault: error-after, table: Accounts, probability: 0.2, seed: 1}
expect:
  exit-code: 0
  check: python3 charge_check.py
