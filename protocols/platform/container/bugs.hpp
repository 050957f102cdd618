// The bugs that can be planted in the daemon.
#pragma once

#include "sim/check/bugs.hpp"

namespace protocols::container {

SIM_BUGS(Mutant,
         (opaque_in_tar_order, ours, "applies an opaque whiteout where it stands in the tar, so it hides files of its own layer",
          ""),
         (layers_by_diff_id, ours, "stores an unpacked layer by its DiffID: an image with another base gets the wrong files", ""),
         (digest_unchecked, ours, "unpacks a torn download without comparing its digests", ""),
         (write_without_copy_up, ours, "changes a file in the image's layer, where other containers see it", ""),
         (prune_takes_shared_layers, ours, "removes all layers of an unused image, also those that another image has", ""),
         (stop_not_persisted, ours, "keeps a manual stop only in memory: the container is back after a reboot", ""),
         (delay_never_resets, ours, "goes on doubling the restart delay after a long run", ""),
         (started_taken_for_healthy, ours, "starts a service as soon as the one that must be healthy runs", ""),
         (grace_of_earlier_stop, ours, "leaves the timer of a stop running, which then kills the container's next process", ""))

}  // namespace protocols::container
