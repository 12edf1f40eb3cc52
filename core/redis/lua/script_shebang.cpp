#include "core/redis/lua/script_shebang.hpp"

#include <algorithm>

namespace redis {

base::Variant<Shebang, Reply> parse_shebang(std::string_view source) {
  // Only the first has an effect. The others concern states that lockd does not have.
  constexpr std::string_view kFlags[] = {"no-writes", "allow-oom", "allow-stale", "no-cluster",
                                         "allow-cross-slot-keys"};
  constexpr std::string_view kFlagsOption = "flags=";
  if (!source.starts_with("#!")) return Shebang{};
  Shebang shebang{.bytes = source.find('\n')};
  if (shebang.bytes == std::string_view::npos) return error("Invalid script shebang");
  const auto parts = split_arguments(source.substr(0, shebang.bytes));
  if (!parts) return error("Invalid engine in script shebang");
  if (parts->front() != "#!lua") return error("Unexpected engine in script shebang: " + parts->front());
  for (auto part = parts->begin() + 1; part != parts->end(); ++part) {
    if (!part->starts_with(kFlagsOption)) return error("Unknown lua shebang option: " + *part);
    if (*part == kFlagsOption) continue;
    for (std::size_t begin = kFlagsOption.size(); begin <= part->size();) {
      const auto flag = part->substr(begin, part->find(',', begin) - begin);
      if (std::ranges::find(kFlags, flag) == std::end(kFlags))
        return error("Unexpected flag in script shebang: " + flag);
      shebang.no_writes |= flag == kFlags[0];
      begin += flag.size() + 1;
    }
  }
  return shebang;
}

}  // namespace redis
