// Keeps secrets out of messages. A secret can be given to any flag, variable or setting by mistake, and an
// error quotes the value, so every program's error output passes through here.
#pragma once

#include <string>
#include <string_view>

namespace base {

// The prefix of an access key lets secret scanners recognize a leaked key.
inline constexpr std::string_view kKeyBeginning = "lockd_";

// Replaces access keys and key material by "[hidden]". Key material is 40 or more characters of
// random-looking base64 and the lines that continue it, so a private key is found with or without its PEM
// header, whatever has become of its line breaks. Runs in linear time.
std::string redact(std::string_view message);

bool contains_access_key(std::string_view text);

}  // namespace base
