// The parts of std::list, std::map and std::set that are compiled into libstdc++: they follow and change the links of nodes.
// Each function here takes the place of one of them (imports.hpp), checks its accesses, and calls it.
#include <list>
#include <map>
#include <vector>

#include "tools/parallel/openmp/runtime/memory.hpp"
#include "tools/parallel/openmp/runtime/team.hpp"

namespace omp {

namespace {

using ListNode = std::__detail::_List_node_base;
using TreeNode = std::_Rb_tree_node_base;

template <class Node>
Node* read_link(Node* const& link, std::uintptr_t pc) {
  check_for_races(&link, sizeof(void*), kRead, pc);
  return link;
}

template <class Node>
void write_link(Node* const& link, std::uintptr_t pc) {
  check_for_races(&link, sizeof(void*), kWrite, pc);
}

bool checks_links() { return active_teams > 0 && !in_library; }

/// The two links between the node and the one before it change.
void cut_before(const ListNode* node, std::uintptr_t pc) {
  if (!checks_links()) return;
  write_link(node->_M_prev, pc);
  write_link(node->_M_prev->_M_next, pc);
}

void cut_around(const ListNode* node, std::uintptr_t pc) {
  cut_before(node, pc);
  cut_before(node->_M_next, pc);
}

using Side = TreeNode* TreeNode::*;

/// The way to the next node in order, if `ahead` is the right side.
void check_step(const TreeNode* node, Side ahead, Side behind, std::uintptr_t pc) {
  if (const TreeNode* below = read_link(node->*ahead, pc)) {
    while (below != nullptr) below = read_link(below->*behind, pc);
    return;
  }
  while (read_link(read_link(node->_M_parent, pc)->*ahead, pc) == node) node = node->_M_parent;
}

TreeNode* next_node(const TreeNode* node, std::uintptr_t pc) {
  if (checks_links()) check_step(node, &TreeNode::_M_right, &TreeNode::_M_left, pc);
  return std::_Rb_tree_increment(const_cast<TreeNode*>(node));
}

TreeNode* previous_node(const TreeNode* node, std::uintptr_t pc) {
  if (checks_links()) {
    const bool is_end = node->_M_color == std::_S_red && read_link(node->_M_parent, pc)->_M_parent == node;
    if (is_end) read_link(node->_M_right, pc);
    if (!is_end) check_step(node, &TreeNode::_M_left, &TreeNode::_M_right, pc);
  }
  return std::_Rb_tree_decrement(const_cast<TreeNode*>(node));
}

/// Copies of the nodes that a rebalancing can reach. What differs afterwards was written.
class TreeBefore {
 public:
  /// The path from `lowest` to the header, and `levels` of nodes beside it.
  TreeBefore(const TreeNode* lowest, const TreeNode& header, int levels) {
    keep(&header, 1);
    const TreeNode* from = nullptr;
    for (const TreeNode* it = lowest; it != &header; it = it->_M_parent) {
      keep(it, 1);
      if (it->_M_left != from) keep(it->_M_left, levels);
      if (it->_M_right != from) keep(it->_M_right, levels);
      from = it;
    }
  }

  void check_changes(std::uintptr_t pc) const {
    for (const auto& [node, before] : nodes_) {
      for (const Side link : {&TreeNode::_M_parent, &TreeNode::_M_left, &TreeNode::_M_right}) {
        if (node->*link != before.*link) write_link(node->*link, pc);
      }
    }
  }

 private:
  void keep(const TreeNode* node, int levels) {
    if (node == nullptr) return;
    nodes_.emplace_back(node, *node);
    if (levels == 1) return;
    keep(node->_M_left, levels - 1);
    keep(node->_M_right, levels - 1);
  }

  std::vector<std::pair<const TreeNode*, TreeNode>> nodes_;
};

}  // namespace

OMP_ENTRY void __wrap__ZNSt8__detail15_List_node_base7_M_hookEPS0_(ListNode* node, ListNode* position) {
  cut_before(position, OMP_CALLER);
  node->_M_hook(position);
  cut_around(node, OMP_CALLER);
}
OMP_ENTRY void __wrap__ZNSt8__detail15_List_node_base9_M_unhookEv(ListNode* node) {
  cut_around(node, OMP_CALLER);
  node->_M_unhook();
}
OMP_ENTRY void __wrap__ZNSt8__detail15_List_node_base11_M_transferEPS0_S1_(ListNode* position, ListNode* first, ListNode* last) {
  for (const ListNode* it : {position, first, last}) {
    if (position != last) cut_before(it, OMP_CALLER);
  }
  position->_M_transfer(first, last);
}
OMP_ENTRY void __wrap__ZNSt8__detail15_List_node_base10_M_reverseEv(ListNode* header) {
  cut_before(header, OMP_CALLER);
  for (const ListNode* it = header->_M_next; checks_links() && it != header; it = it->_M_next) cut_before(it, OMP_CALLER);
  header->_M_reverse();
}
OMP_ENTRY void __wrap__ZNSt8__detail15_List_node_base4swapERS0_S1_(ListNode& one, ListNode& other) {
  cut_around(&one, OMP_CALLER);
  cut_around(&other, OMP_CALLER);
  ListNode::swap(one, other);
}

OMP_ENTRY TreeNode* __wrap__ZSt18_Rb_tree_incrementPSt18_Rb_tree_node_base(TreeNode* it) { return next_node(it, OMP_CALLER); }
OMP_ENTRY TreeNode* __wrap__ZSt18_Rb_tree_incrementPKSt18_Rb_tree_node_base(TreeNode* it) { return next_node(it, OMP_CALLER); }
OMP_ENTRY TreeNode* __wrap__ZSt18_Rb_tree_decrementPSt18_Rb_tree_node_base(TreeNode* it) { return previous_node(it, OMP_CALLER); }
OMP_ENTRY TreeNode* __wrap__ZSt18_Rb_tree_decrementPKSt18_Rb_tree_node_base(TreeNode* it) { return previous_node(it, OMP_CALLER); }

OMP_ENTRY void __wrap__ZSt29_Rb_tree_insert_and_rebalancebPSt18_Rb_tree_node_baseS0_RS_(bool left, TreeNode* node, TreeNode* parent,
                                                                                        TreeNode& header) {
  if (!checks_links()) return std::_Rb_tree_insert_and_rebalance(left, node, parent, header);
  const TreeBefore before(parent, header, 1);  // it rotates only nodes of the path
  std::_Rb_tree_insert_and_rebalance(left, node, parent, header);
  before.check_changes(OMP_CALLER);
}
OMP_ENTRY TreeNode* __wrap__ZSt28_Rb_tree_rebalance_for_erasePSt18_Rb_tree_node_baseRS_(TreeNode* node, TreeNode& header) {
  if (!checks_links()) return std::_Rb_tree_rebalance_for_erase(node, header);
  // A node with two children gives its place to the next one. Three rotations reach down to a sibling's great-grandchildren.
  const bool replaced = node->_M_left != nullptr && node->_M_right != nullptr;
  const TreeBefore before(replaced ? std::_Rb_tree_increment(node) : node, header, 4);
  TreeNode* const erased = std::_Rb_tree_rebalance_for_erase(node, header);
  before.check_changes(OMP_CALLER);
  return erased;
}

}  // namespace omp
