// Keeps secrets out of messages. A secret can be given to any flag, variable or setting by mistake, and an
// error quotes the value, so every program's error output passes through here.
#pragma once

#include <string>
#include <string_view>

namespace net {

// Replaces access keys and key material by "[hidden]". Key material is 40 or more characters of
// random-looking base64 and the lines that continue it, so a private key is found with or without its PEM
// header, whatever has become of its line breaks. Runs in linear time.
std::string redact(std::string_view message);

bool contains_access_key(std::string_view text);

// How a message may refer to a file that should hold a secret: by `path` if that is evidently a file name,
// else by `setting` alone, because the user may have given the secret in place of the file.
std::string name_of_secret_file(const std::string& path, std::string_view setting);

}  // namespace net
