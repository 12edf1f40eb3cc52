// Names the file of a secret in a message.
#pragma once

#include <string>
#include <string_view>

namespace net {

// How a message may refer to a file that should hold a secret: by `path` if that is evidently a file name,
// else by `setting` alone, because the user may have given the secret in place of the file.
std::string name_of_secret_file(const std::string& path, std::string_view setting);

}  // namespace net
