#include "tools/host/symbols/variables.hpp"

#include <dwarf.h>

#include <optional>
#include <set>

#include "tools/host/os/processor/processor.hpp"
#include "tools/host/symbols/functions.hpp"

namespace sim::cli {

namespace {

constexpr int kDeepestBlock = 256;

template <class Visit>
void for_each_child(Dwarf_Die& parent, const Visit& visit) {
  Dwarf_Die child;
  for (int ended = dwarf_child(&parent, &child); ended == 0; ended = dwarf_siblingof(&child, &child)) visit(child);
}

/// Without typedefs and qualifiers.
std::optional<Dwarf_Die> type_of(Dwarf_Die& entry) {
  Dwarf_Attribute attribute;
  Dwarf_Die type;
  if (dwarf_formref_die(dwarf_attr_integrate(&entry, DW_AT_type, &attribute), &type) == nullptr) return std::nullopt;
  if (dwarf_peel_type(&type, &type) != 0) return std::nullopt;
  return type;
}

/// The name of a variable or a member, if it has a byte at this offset.
const char* name_if_larger(Dwarf_Die& entry, std::uint64_t offset) {
  std::optional<Dwarf_Die> type = type_of(entry);
  Dwarf_Word size = 0;
  if (!type || dwarf_aggregate_size(&*type, &size) != 0 || offset >= size) return nullptr;
  return dwarf_diename(&entry);
}

/// The offset of the byte from the beginning of a variable, if that lies in the frame.
std::optional<std::uint64_t> offset_in(Dwarf_Die& variable, const FrameByte& byte) {
  const unsigned stack_pointer = DW_OP_breg0 + processor::kIdentity.dwarf_stack_pointer;  // for a frame that is aligned
  Dwarf_Attribute attribute;
  Dwarf_Op* steps = nullptr;
  std::size_t count = 0;
  if (dwarf_attr(&variable, DW_AT_location, &attribute) == nullptr) return std::nullopt;
  if (dwarf_getlocation_addr(&attribute, byte.call, &steps, &count, 1) != 1 || count != 1) return std::nullopt;
  if (steps->atom == DW_OP_fbreg) return 0 - byte.below_top - steps->number;
  if (steps->atom == stack_pointer) return byte.above_bottom - steps->number;
  return std::nullopt;
}

bool counts_from_top(Dwarf_Die& function) {
  Dwarf_Attribute attribute;
  Dwarf_Op* steps = nullptr;
  std::size_t count = 0;
  return dwarf_getlocation(dwarf_attr(&function, DW_AT_frame_base, &attribute), &steps, &count) == 0 && count == 1 &&
         steps->atom == DW_OP_call_frame_cfa;
}

/// Variables of different blocks may share their place.
struct Candidates {
  std::set<std::string> in_scope;
  std::set<std::string> all;
};

void add_candidates(Dwarf_Die& block, const FrameByte& byte, int depth, Candidates& out) {
  if (depth > kDeepestBlock) return;
  for_each_child(block, [&](Dwarf_Die& it) {
    const int tag = dwarf_tag(&it);
    if (tag == DW_TAG_lexical_block || tag == DW_TAG_inlined_subroutine) add_candidates(it, byte, depth + 1, out);
    if (tag != DW_TAG_variable && tag != DW_TAG_formal_parameter) return;
    const std::optional<std::uint64_t> offset = offset_in(it, byte);
    const char* const name = offset ? name_if_larger(it, *offset) : nullptr;
    if (name == nullptr) return;
    out.all.insert(name);
    if (dwarf_haspc(&block, byte.call) == 1) out.in_scope.insert(name);
  });
}

}  // namespace

std::string variable_in_frame(const std::string& binary, const FrameByte& byte) {
  Candidates found;
  with_function_at(binary, byte.call, [&](Dwarf_Die& function) {
    if (counts_from_top(function)) add_candidates(function, byte, 0, found);
  });
  // gcc does not always count a call of OpenMP's runtime as a part of its block.
  const std::set<std::string>& names = found.in_scope.empty() ? found.all : found.in_scope;
  return names.size() == 1 ? *names.begin() : "";
}

std::string member_of_parameter(const std::string& binary, std::uint64_t function, std::uint64_t offset) {
  std::string out;
  with_function_at(binary, function, [&](Dwarf_Die& entry) {
    std::optional<Dwarf_Die> pointer;
    for_each_child(entry, [&](Dwarf_Die& it) {
      if (!pointer && dwarf_tag(&it) == DW_TAG_formal_parameter) pointer = type_of(it);
    });
    std::optional<Dwarf_Die> structure = pointer ? type_of(*pointer) : std::nullopt;
    if (!structure) return;
    for_each_child(*structure, [&](Dwarf_Die& member) {
      Dwarf_Attribute attribute;
      Dwarf_Word begin = 0;
      if (dwarf_formudata(dwarf_attr(&member, DW_AT_data_member_location, &attribute), &begin) != 0) return;
      if (const char* const name = name_if_larger(member, offset - begin)) out = name;
    });
  });
  return out;
}

}  // namespace sim::cli
