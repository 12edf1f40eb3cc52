#include "cli/lockctl/dev/relay/translation.hpp"

#include <algorithm>
#include <optional>
#include <sstream>
#include <string_view>
#include <utility>
#include <vector>

#include "cli/common/join.hpp"
#include "core/base/parse_integer.hpp"
#include "core/wire/codec.hpp"
#include "core/wire/frame.hpp"

namespace lockctl {
namespace {

void translate_address(const AddressMap& addresses, std::string& address) {
  if (const auto own = addresses.find(address); own != addresses.end()) address = own->second;
}

class NativeTranslation : public Translation {
 public:
  bool translate(const AddressMap& addresses, std::string& bytes) override {
    reader_.feed(bytes);
    bytes.clear();
    for (;;) {
      const auto next = reader_.next();
      if (!next || !next.value()) return next.ok();
      const auto& frame = *next.value();
      const auto payload = frame.type == wire::FrameType::reply ? translate_reply(addresses, frame)
                                                                : translate_hello(addresses, frame);
      if (!payload) return false;
      bytes += wire::encode_frame(frame.type, *payload, frame.level);
    }
  }

 private:
  static std::optional<std::string> translate_hello(const AddressMap& addresses, const wire::Frame& frame) {
    auto hello = wire::decode_server_hello(frame.payload);
    if (!hello) return std::nullopt;
    translate_address(addresses, hello->address);
    for (auto& member : hello->members) translate_address(addresses, member);
    return wire::encode(hello.value());
  }

  static std::optional<std::string> translate_reply(const AddressMap& addresses, const wire::Frame& frame) {
    auto decoded = wire::decode_reply(frame.payload, frame.level);
    if (!decoded) return std::nullopt;
    if (decoded->location) translate_address(addresses, decoded->location->server);
    if (auto* redirect = base::get_if<lock::NotLeader>(&decoded->reply))
      translate_address(addresses, redirect->leader);
    if (auto* health = base::get_if<lock::Health>(&decoded->reply)) {
      for (auto& member : health->members) translate_address(addresses, member);
    }
    if (auto* members = base::get_if<lock::Members>(&decoded->reply)) {
      for (auto& member : members->members) translate_address(addresses, member.address);
    }
    return wire::encode(decoded.value(), frame.level);
  }

  wire::FrameReader reader_;
};

// RESP is a sequence of lines, some of which announce a string. The nesting of arrays does not matter here.
class RedisTranslation : public Translation {
 public:
  bool translate(const AddressMap& addresses, std::string& bytes) override {
    pending_ += bytes;
    bytes.clear();
    std::string_view rest = pending_;
    while (const auto taken = take(addresses, rest, bytes)) rest.remove_prefix(taken);
    pending_ = std::string(rest);
    return true;
  }

 private:
  // No longer string has an address, so those are passed on as they arrive.
  static constexpr std::size_t kStringBytesMax = 512;
  static constexpr std::string_view kLineEnd = "\r\n";
  static constexpr const char* kHost = "127.0.0.1";

  // Appends the next element of `input` to `out`. Returns the number of bytes used, or 0 if more are needed.
  std::size_t take(const AddressMap& addresses, std::string_view input, std::string& out) {
    if (unchanged_bytes_ > 0) {
      const auto part = input.substr(0, unchanged_bytes_);
      out += part;
      unchanged_bytes_ -= part.size();
      return part.size();
    }
    const auto line_end = input.find(kLineEnd);
    if (line_end == std::string_view::npos) return 0;
    const auto header = line_end + kLineEnd.size();
    const bool is_string = input.front() == '$' || input.front() == '=' || input.front() == '!';
    const auto size =
        is_string ? base::parse_integer<std::size_t>(input.substr(1, line_end - 1)) : std::nullopt;
    if (!size || *size > kStringBytesMax || input.front() != '$') {
      unchanged_bytes_ = size ? *size + kLineEnd.size() : 0;
      last_ = before_last_ = {};
      out += input.substr(0, header);
      return header;
    }
    const auto end = header + *size + kLineEnd.size();
    if (input.size() < end) return 0;
    std::string text(input.substr(header, *size));
    const auto translated = translate_string(addresses, text);
    out.append("$" + std::to_string(translated.size())).append(kLineEnd).append(translated).append(kLineEnd);
    before_last_ = std::exchange(last_, std::move(text));
    return end;
  }

  std::string translate_string(const AddressMap& addresses, std::string text) const {
    if (last_ == kHost || (before_last_ == kHost && (last_ == "port" || last_ == "master-port")))
      return translate_port(addresses, text);
    if (last_ == "name") translate_address(addresses, text);
    if (last_ != "+switch-master") return text;
    // The message is the master's name, its old host and port, and its new ones.
    std::vector<std::string> words;
    std::istringstream message(text);
    for (std::string word; std::getline(message, word, ' ');)
      words.push_back(!words.empty() && words.back() == kHost ? translate_port(addresses, word) : word);
    return cli::join(words);
  }

  static std::string translate_port(const AddressMap& addresses, const std::string& port) {
    const auto prefix = std::string(kHost) + ":";
    auto address = prefix + port;
    translate_address(addresses, address);
    return address.substr(prefix.size());
  }

  std::string pending_;
  std::size_t unchanged_bytes_ = 0;
  std::string last_, before_last_;  // the preceding strings of the same array
};

}  // namespace

std::unique_ptr<Translation> make_native_translation() {
  return std::make_unique<NativeTranslation>();
}

std::unique_ptr<Translation> make_redis_translation() {
  return std::make_unique<RedisTranslation>();
}

}  // namespace lockctl
