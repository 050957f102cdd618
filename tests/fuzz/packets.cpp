// What real servers send and log: any bytes have a label, and no known credential outlasts a mask.
#include <cstdint>
#include <cstdlib>
#include <string>

#include "tools/host/os/credentials.hpp"
#include "tools/host/os/secrets.hpp"
#include "tools/programs/servers/packet_label.hpp"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using sim::servers::Direction;
  const std::string text(reinterpret_cast<const char*>(data), size);
  for (const Direction direction : {Direction::request, Direction::reply}) {
    if (sim::servers::label_of_packet(text, direction).command.empty()) std::abort();
  }
  const std::string credential = "SWORDFISH-1";
  sim::cli::Secrets secrets;
  secrets.hide("PW", credential);
  for (const std::string& found : sim::credentials::in_variable("DSN", text)) secrets.hide("DSN", found);
  for (const std::string& found : sim::credentials::in_secret(text.substr(0, 64))) secrets.hide("FILE", found);
  const std::string planted = text.substr(0, size / 2) + credential + text.substr(size / 2);
  const std::string starred = secrets.starred(planted);
  if (starred.size() != planted.size() || starred.find(credential) != std::string::npos) std::abort();
  if (secrets.masked(planted).find(credential) != std::string::npos) std::abort();
  return 0;
}
