// Reads Kubernetes objects, written as in a manifest, into the structs of objects.hpp. parts/admission checks them first.
#pragma once

#include <string>
#include <vector>

#include "protocols/platform/kubernetes/objects.hpp"
#include "sim/core/result.hpp"
#include "sim/core/value.hpp"

namespace protocols::kubernetes {

struct Reading {
  std::vector<Object> objects;
  std::vector<std::string> remarks;  ///< the kinds and fields that are not simulated
  std::vector<sim::Error> errors;    ///< `where` is "/3/spec/replicas"
};

/// Leaves out the objects that a controller in the list owns.
Reading read_objects(const sim::Value& list);

}  // namespace protocols::kubernetes
