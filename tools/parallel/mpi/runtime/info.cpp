// Info objects. No hint has an effect, as the standard allows.
#include "tools/parallel/mpi/runtime/communicators.hpp"

namespace faultline::mpi {

namespace {

using Info = std::map<std::string, std::string>;
struct InfoHandles : Handles<MPI_Info, Info> {
  InfoHandles() : Handles("info object", MPI_ERR_INFO) { predefine(MPI_INFO_ENV, std::make_shared<Info>()); }
};
Info& info_of(MPI_Info handle) { return *the<InfoHandles>()[handle]; }

}  // namespace

void check_info(MPI_Info info) {
  if (info != MPI_INFO_NULL) info_of(info);
}

void hand_out_empty_info(MPI_Info* to) { the<InfoHandles>().hand_out(to, std::make_shared<Info>()); }

}  // namespace faultline::mpi

using namespace faultline::mpi;

int MPI_Info_create(MPI_Info* info) {
  return run(HERE, [&] { hand_out_empty_info(info); });
}

int MPI_Info_dup(MPI_Info info, MPI_Info* made) {
  return run(HERE, [&] { the<InfoHandles>().hand_out(made, std::make_shared<Info>(info_of(info))); });
}

int MPI_Info_set(MPI_Info info, const char* key, const char* value) {
  return run(HERE, [&] { info_of(info)[given(key, "the key")] = given(value, "the value"); });
}

int MPI_Info_delete(MPI_Info info, const char* key) {
  return run(HERE, [&] {
    if (info_of(info).erase(given(key, "the key")) == 0) throw Mistake{MPI_ERR_INFO_NOKEY, "with a key that is not set"};
  });
}

int MPI_Info_get(MPI_Info info, const char* key, int room, char* value, int* flag) {
  return run(HERE, [&] {
    const Info& hints = info_of(info);
    give(flag, hints.contains(given(key, "the key")));
    if (*flag != 0) copy_text(value, &room, hints.at(key), not_negative(room, "length") + 1L);
  });
}

int MPI_Info_get_valuelen(MPI_Info info, const char* key, int* length, int* flag) {
  return run(HERE, [&] {
    give(flag, info_of(info).contains(given(key, "the key")));
    if (*flag != 0) give(length, info_of(info).at(key).size());
  });
}

int MPI_Info_get_nkeys(MPI_Info info, int* count) {
  return run(HERE, [&] { give(count, info_of(info).size()); });
}

int MPI_Info_get_nthkey(MPI_Info info, int n, char* key) {
  return run(HERE, [&] {
    const Info& hints = info_of(info);
    if (n < 0 || n >= std::ssize(hints)) wrong(MPI_ERR_ARG, "number", n, "there are " + to_string(hints.size()) + " keys");
    int length = 0;
    copy_text(key, &length, std::next(hints.begin(), n)->first, MPI_MAX_INFO_KEY);
  });
}

int MPI_Info_free(MPI_Info* info) {
  return run(HERE, [&] { the<InfoHandles>().free(info); });
}
