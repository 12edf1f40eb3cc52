#include "net/pki/pem_file.hpp"

#include <cerrno>
#include <cstdio>
#include <cstring>
#include <memory>

namespace pki {
namespace {

std::string as_ascii(std::string text) {
  if (text.starts_with("\xEF\xBB\xBF")) text.erase(0, 3);
  if (text.starts_with("\xFF\xFE") || text.starts_with("\xFE\xFF")) {
    text.erase(0, 2);
    std::erase(text, '\0');
  }
  return text;
}

}  // namespace

base::Result<PemFile> read_pem_file(const std::string& path) {
  return read_pem_file(path, path);
}

base::Result<PemFile> read_pem_file(const std::string& path, const std::string& name) {
  const auto failed = [&] {
    return base::Error{"cannot read " + name + ": " + std::strerror(errno), base::ErrorCode::system};
  };
  const std::unique_ptr<FILE, int (*)(FILE*)> file(std::fopen(path.c_str(), "rbe"), &std::fclose);
  if (!file) return failed();
  // The buffer grows in steps, because zeroing kPemBytesMax bytes would take longer than a handshake.
  std::string text;
  char part[8192];
  while (const auto read = text.size() <= kPemBytesMax ? std::fread(part, 1, sizeof part, file.get()) : 0)
    text.append(part, read);
  if (std::ferror(file.get()) != 0) return failed();
  if (text.size() > kPemBytesMax)
    return base::Error{name + " is larger than 1 MiB, the limit for a PEM file"};
  return PemFile{name, as_ascii(std::move(text))};
}

}  // namespace pki
