#include "sim/engine/own_file_system.hpp"

#include "sim/node/disk_condition.hpp"

namespace sim {

bool tell_file_system(Stage& stage, NodeId id, DiskNews news) {
  const Payload saved = stage.topology[id].disk.saved(kPayloadType<DiskCondition>);
  const auto* known = saved.as<DiskCondition>();
  if (known == nullptr) return false;
  DiskCondition condition = *known;
  const DiskTrouble& trouble = stage.topology.host_of(id).disk;
  condition.full = trouble.full > 0;
  condition.lying = trouble.lies > 0;
  if (news == DiskNews::damaged) condition.damaged = true;
  if (news == DiskNews::power_lost) {
    ++condition.power_losses;
    condition.last_power_loss = stage.topology[id].clock.steady(stage.now);
  }
  if (condition == *known) return true;
  Disk& disk = stage.topology.change(id).disk;
  disk.save(Payload::unhashed(*stage.pool, condition));
  disk.sync(disk.written());  // it is no write of the node, so nothing waits for it
  return true;
}

}  // namespace sim
