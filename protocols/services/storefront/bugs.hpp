// The bugs that can be planted in the storefront.
#pragma once

#include "sim/check/bugs.hpp"

namespace protocols::storefront {

SIM_BUGS(Mutant,
         (answers_before_recorded, paper, "tells the customer when the write to the store is sent, and not when it is done",
          "Richardson 2018, section 3.3.7: dual write"),
         (timeout_is_yes, shipped, "takes a timeout of the sagas for an approval", "hoangdaochuz/booking#23"),
         (timeout_is_no, ours, "takes a timeout of the sagas for a refusal: the customer is told no, and pays",
          "Waldo et al., A Note on Distributed Computing (1994)"),
         (silence_is_success, ours,
          "does not count timeouts as failures: the breaker never opens, and all customers wait for the timeout",
          "Nygard, Release It!, ch. 5"),
         (refusal_is_failure, shipped, "counts refused orders as failures: customers without money close the shop for all others",
          "sgl-project/sglang#25811, lagom/lagom#964"),
         (refused_test_kept, shipped,
          "does not tell the breaker that a test order was refused: it waits for it, and the shop stays closed",
          "resilience4j/resilience4j#544"),
         (running_is_closed, ours, "tells a customer that asks again while its order is carried out that the shop is closed", ""),
         (open_for_default, ours, "does not pass on breaker_open_for: the shop stays closed for a minute after each short failure",
          "CWE-1188: a default instead of the setting"),
         (untried_is_refused, ours, "tells a customer that an order is refused if the sagas have not even tried it", ""))

}  // namespace protocols::storefront
