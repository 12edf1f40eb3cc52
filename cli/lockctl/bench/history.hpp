// The history of a load, as `raftsim check` reads it: written while it happens, so that nothing grows with
// it.
#pragma once

#include <cstdint>
#include <cstdio>
#include <memory>
#include <optional>
#include <string>

#include "core/base/result.hpp"
#include "core/history/history.hpp"

namespace lockctl {

class HistoryFile final : public client::Recorder {
 public:
  static base::Result<std::unique_ptr<HistoryFile>> create(const std::string& path);

  std::uint64_t new_client() { return ++last_client_; }
  void add(const client::Recorded& recorded) override;
  void add_expiry(std::uint64_t client, const std::string& name, lock::Token token, std::int64_t start_ns,
                  bool closed) override;
  // Whether all of it was written.
  base::Status close();

 private:
  struct Close {
    void operator()(std::FILE* file) const { std::fclose(file); }
  };
  HistoryFile(std::string path, std::FILE* file) : path_(std::move(path)), file_(file) {}
  void line(const std::string& text);

  std::string path_;
  std::unique_ptr<std::FILE, Close> file_;
  std::uint64_t last_client_ = 0;
};

}  // namespace lockctl
