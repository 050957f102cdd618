// The DNS server that Docker gives each container (RFC 1035, and resolver.go of libnetwork).
#pragma once

#include <optional>
#include <string>

#include "tools/programs/linux/kernel.hpp"
#include "tools/programs/linux/packet.hpp"

namespace sim::kernel {

/// 127.0.0.11, over UDP.
inline constexpr Endpoint kNameServer{.address = {0x7f00000b}, .port = 53};

/// The names are those of the host's Attachment if it is run as by Docker, or else those of /etc/hosts. Nothing: the query is
/// malformed.
std::optional<std::string> answer_dns_query(Kernel& kernel, std::string_view query);

}  // namespace sim::kernel
