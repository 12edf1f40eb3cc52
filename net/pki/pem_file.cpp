#include "net/pki/pem_file.hpp"

#include <cerrno>
#include <cstdio>
#include <cstring>
#include <memory>

#include "core/base/encoding.hpp"

namespace pki {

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
  auto decoded = base::to_utf8(std::move(text));
  if (!decoded) return base::Error{name + " " + decoded.error()};
  return PemFile{name, std::move(decoded).value()};
}

}  // namespace pki
