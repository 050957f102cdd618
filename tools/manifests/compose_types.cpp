// The fields of the Compose Specification and their types, also of those that are not simulated. No error repeats a value.
#include <algorithm>
#include <cassert>
#include <cctype>

#include "sim/core/tree.hpp"
#include "tools/manifests/compose.hpp"

namespace sim::manifests::compose {

namespace {

/// A word is NAMES:TYPES[:TYPES[:SHAPE]]. The second types are those of the items of a list, or of the values of a mapping whose
/// keys the user chooses. The shape is that of a mapping in the field or in its items. A name with a '!' is required.
/// Types: s text, d duration, n number, b boolean, l list, m mapping, k mapping with any keys, 0 nothing.
const std::map<std::string_view, std::string_view>& field_table() {
  static const std::map<std::string_view, std::string_view> kTable{
      {"root",
       "name,version:s include:l:sm:include services:m networks:k:m0:network volumes:k:m0:volume secrets:k:m:secret "
       "configs:k:m:config models:k:m"},
      {"include", "path,env_file:sl:s project_directory:s"},
      {"network", "name,driver:s driver_opts,ipam:m external:bsm internal,enable_ipv4,enable_ipv6,attachable:bs labels:lm"},
      {"volume", "name,driver:s driver_opts:m external:bsm labels:lm"},
      {"secret", "name,environment,file,driver,template_driver:s driver_opts:m external:bsm labels:lm"},
      {"config", "name,content,environment,file,template_driver:s external:bsm labels:lm"},
      {"service",
       "cgroup,cgroup_parent,container_name,cpuset,domainname,hostname,image,ipc,isolation,mac_address,network_mode,platform,"
       "pull_policy,pull_refresh_after,restart,runtime,stop_signal,user,userns_mode,uts,volume_driver,working_dir:s pid:s0 "
       "cpu_count,cpu_percent,cpu_period,cpu_quota,cpu_rt_period,cpu_rt_runtime,cpu_shares,cpus,mem_limit,mem_reservation,"
       "mem_swappiness,memswap_limit,oom_score_adj,pids_limit,scale,shm_size:ns stop_grace_period:d "
       "attach,init,oom_kill_disable,privileged,read_only,stdin_open,tty,use_api_socket:bs "
       "cap_add,cap_drop,device_cgroup_rules,dns_opt,external_links,links,profiles,security_opt,volumes_from:l:s "
       "expose,group_add:l:sn dns,dns_search,label_file,tmpfs:sl:s command,entrypoint:sl0:s env_file:sl:sm devices:l:sm gpus:sl "
       "annotations,environment,labels,sysctls:lk:snb0 extra_hosts,models:lm blkio_config,credential_spec,provider,storage_opt,"
       "ulimits:m develop:m0 build:sm::build depends_on:lk:sm:dependency deploy:m0::deploy extends:sm::extends "
       "healthcheck:m::healthcheck logging:m::logging networks:lk:sm0:attachment ports:l:snm:port volumes:l:sm:mount "
       "configs,secrets:l:sm:grant post_start,pre_stop:l:m:hook pre_start:l:m:pre_start"},
      {"build",
       "context,dockerfile,dockerfile_inline,isolation,network,target:s no_cache,privileged,provenance,pull,sbom:bs shm_size:ns "
       "cache_from,cache_to,entitlements,platforms,tags:l:s additional_contexts,args,extra_hosts,labels,ssh:lm no_cache_filter:sl "
       "secrets:l:sm:grant ulimits:m"},
      {"dependency", "condition:s required,restart:bs"},
      {"deploy",
       "endpoint_mode,mode:s replicas:ns labels:lm placement:m::placement resources:m::resources restart_policy:m::policy "
       "rollback_config,update_config:m::update"},
      {"placement", "constraints,preferences:l max_replicas_per_node:ns"},
      {"resources", "limits:m::limits reservations:m::reservations"},
      {"limits", "cpus,pids:ns memory:s"},
      {"reservations", "cpus:ns memory:s devices,generic_resources:l"},
      {"policy", "condition:s delay,window:d max_attempts:ns"},
      {"update", "delay,monitor:d failure_action,order:s max_failure_ratio,parallelism:ns"},
      {"extends", "file,service!:s"},
      {"healthcheck", "disable:bs interval,start_interval,start_period,timeout:d retries:ns test:sl:s"},
      {"logging", "driver:s options:m"},
      {"attachment",
       "aliases,link_local_ips:l:s interface_name,ipv4_address,ipv6_address,mac_address:s driver_opts:m gw_priority,priority:ns"},
      {"port", "app_protocol,host_ip,mode,name,protocol:s published,target:ns"},
      {"mount", "consistency,source,target,type!:s read_only:bs bind,image,tmpfs,volume:m"},
      {"grant", "gid,source,target,uid:s mode:ns"},
      {"hook", "command!:sl0:s environment:lm privileged:bs user,working_dir:s"},
      {"pre_start", "command:sl0:s environment:lm per_replica,privileged:bs image,user,working_dir:s"},
  };
  return kTable;
}

struct FieldType {
  std::string_view types;
  std::string_view inner;
  std::string_view shape;
  bool required = false;
};

struct Shape {
  std::map<std::string, FieldType> fields;
  std::string names;  ///< with blanks between them
};

std::vector<std::string_view> split_at(std::string_view text, char separator) {
  std::vector<std::string_view> out;
  for (std::size_t at = 0; at <= text.size(); at += out.back().size() + 1)
    out.push_back(text.substr(at, text.find(separator, at) - at));
  return out;
}

Shape parsed_shape(std::string_view words) {
  Shape out;
  for (const std::string_view word : split_at(words, ' ')) {
    std::vector<std::string_view> parts = split_at(word, ':');
    assert(parts.size() >= 2 && parts.size() <= 4);
    parts.resize(4);
    for (const std::string_view name : split_at(parts[0], ','))
      out.fields[std::string(name.substr(0, name.find('!')))] = {parts[1], parts[2], parts[3], name.ends_with('!')};
  }
  for (const auto& [name, type] : out.fields) out.names.append(out.names.empty() ? "" : " ").append(name);
  return out;
}

const Shape& shape_named(std::string_view name) {
  static const std::map<std::string_view, Shape> kShapes = [] {
    std::map<std::string_view, Shape> all;
    for (const auto& [key, words] : field_table()) all[key] = parsed_shape(words);
    return all;
  }();
  return kShapes.at(name);
}

/// The letters that fit its value. Compose reads YAML 1.2, in which `no` and `on` are texts.
std::string_view types_of(const Field& field) {
  const Value& value = *field.value;
  if (value.is_nil()) return "0";
  if (value.list() != nullptr) return "l";
  if (value.map() != nullptr) return "mk";
  if (value.text() != nullptr) return "sd";
  if (value != Value(true) && value != Value(false)) return "n";
  const std::string written = field.source->document.written(field.pointer);
  return written.find_first_of("tTfF") == 0 ? "b" : "sd";
}

bool has_type(const Field& field, std::string_view types) {
  if (types.find_first_of(types_of(field)) != std::string_view::npos) return true;
  static const std::map<char, std::string_view> kWords{{'s', "a string"}, {'d', "a duration with its unit, such as 30s or 1m30s"},
                                                       {'n', "a number"}, {'b', "true or false"},
                                                       {'l', "a list"},   {'m', "a mapping"},
                                                       {'k', "a mapping"}};
  std::string wanted;
  for (const char type : types) {
    if (type != '0') wanted.append(wanted.empty() ? "" : " or ").append(kWords.at(type));
  }
  field.wrong((field ? "expected " : "it is empty, expected ") + wanted);
  return false;
}

void check_shape(const Field& map, std::string_view name);

void check_inner(const Field& item, const FieldType& type) {
  if (!item && item.replaces()) return;
  if (has_type(item, type.inner) && item.value->map() != nullptr && !type.shape.empty()) check_shape(item, type.shape);
}

void check_field(const Field& field, const FieldType& type) {
  if (!field && field.replaces()) return;
  if (!has_type(field, type.types)) return;
  if (field.value->list() != nullptr && !type.inner.empty()) {
    Field last = field;
    last.earlier.clear();
    for (const Field& item : last.items()) check_inner(item, type);
  } else if (field.value->map() != nullptr && type.types.find('k') != std::string_view::npos) {
    for (const std::string& key : field.keys()) check_inner(field[key], type);
  } else if (field.value->map() != nullptr && !type.shape.empty()) {
    check_shape(field, type.shape);
  }
}

void check_shape(const Field& map, std::string_view name) {
  const Shape& shape = shape_named(name);
  for (const std::string& key : map.keys(shape.names)) check_field(map[key], shape.fields.at(key));
  for (const auto& [key, type] : shape.fields) {
    if (type.required && !map[key]) map.wrong("it needs the field " + key);
  }
}

/// Whether each `${` begins a variable that ends.
bool has_sound_variables(std::string_view text) {
  const auto in_name = [](char c) { return c == '_' || std::isalnum(static_cast<unsigned char>(c)) != 0; };
  const std::size_t last_brace = text.rfind('}');
  for (std::size_t at = text.find('$'); at != std::string_view::npos; at = text.find('$', at + 2)) {
    if (text.substr(at + 1, 1) != "{") continue;
    if (last_brace == std::string_view::npos || last_brace < at) return false;
    std::size_t end = at + 2;
    while (in_name(text[end])) ++end;
    if (end == at + 2 || std::isdigit(static_cast<unsigned char>(text[at + 2])) != 0) return false;
    const std::string_view rest = text.substr(end + (text[end] == ':' ? 1 : 0), 1);
    if (text[end] != '}' && rest.find_first_of("-+?") != 0) return false;
  }
  return true;
}

/// `at` has the place of the value.
void check_texts(const Value& value, Field& at) {
  constexpr std::size_t kMostErrors = 100;
  if (at.findings->errors.size() > kMostErrors) return;
  if (value.text() != nullptr && !has_sound_variables(*value.text()))
    at.wrong("expected a variable such as ${NAME} or ${NAME:-default}; a dollar sign is written $$");
  const auto enter = [&](const std::string& step, const Value& inner) {
    const std::size_t length = at.pointer.size();
    at.pointer.append("/").append(step);
    check_texts(inner, at);
    at.pointer.resize(length);
  };
  for (const auto& [key, member] : tree::members(value)) enter(key, member);
  for (std::size_t i = 0; i < tree::items(value).size(); ++i) enter(std::to_string(i), tree::items(value)[i]);
}

}  // namespace

void check_variables(const Field& root) {
  Field at = root;
  check_texts(*root.value, at);
}

void check_root_types(const Field& root) { check_shape(root, "root"); }

void check_service_types(const Field& service) {
  if (has_type(service, "m")) check_shape(service, "service");
}

}  // namespace sim::manifests::compose
