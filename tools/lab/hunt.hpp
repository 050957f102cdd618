// Hunt: judges the answer to a stage in which a student looks for the decisive event of a failing run.
#pragma once

#include <filesystem>

#include "tools/lab/judge.hpp"
#include "tools/lab/lab.hpp"
#include "tools/lab/progress.hpp"

namespace sim::cli::lab {

/// Whether a new answer is right. It runs the hunt's run again without the event, and finds out how much the event raised the risk.
/// In a hand-out, every answer of the right form passes, and the verdict's caveats say so.
Verdict try_answer(const Lab& lab, const FullStage& stage, const Answer& answer, const Registry& registry);

/// The same for the answer in the folder's progress.json. It is judged again, whatever that file says about it.
Verdict try_stored_answer(const Lab& lab, const FullStage& stage, const std::filesystem::path& folder, const Registry& registry);

}  // namespace sim::cli::lab
