# An entry counts only against a base that lacks it: see docs/regression-gate.md.
accept:
  - {
      benchmark: rounds/replica-sync,
      results: changed,
      reason: replica-sync has summed trees and hashed peers,
    }
  - {
      benchmark: rounds/million-replica-sync,
      results: changed,
      reason: replica-sync has summed trees and hashed peers,
    }
  - {
      benchmark: rounds/lan-dc,
      results: changed,
      reason: replica-sync has summed trees and hashed peers,
    }
  - {
      benchmark: rounds/multi-dc,
      results: changed,
      reason: replica-sync has summed trees and hashed peers,
    }
  - {
      benchmark: rounds/crash,
      results: changed,
      reason: replica-sync has summed trees and hashed peers,
    }
  - {
      benchmark: rounds/cyclon,
      results: changed,
      reason: replica-sync has summed trees and hashed peers,
    }
  - {
      benchmark: models/replica-sync,
      results: changed,
      reason: replica-sync has summed trees and hashed peers,
    }
