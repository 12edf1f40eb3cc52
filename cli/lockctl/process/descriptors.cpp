#include "cli/lockctl/process/descriptors.hpp"

#include <algorithm>
#include <unistd.h>

#include "cli/common/procfs.hpp"

namespace lockctl {

void close_all_except(std::vector<int> kept) {
  kept.push_back(cli::procfs());
  std::ranges::sort(kept);
  unsigned from = STDERR_FILENO + 1;
  for (const int descriptor : kept) {
    if (descriptor <= STDERR_FILENO) continue;
    const auto fd = static_cast<unsigned>(descriptor);
    if (fd > from) ::close_range(from, fd - 1, 0);
    from = fd + 1;
  }
  ::close_range(from, ~0u, 0);
}

}  // namespace lockctl
